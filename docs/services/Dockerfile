FROM golang:1.26 AS build
ARG SERVICE
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -o /server ./$SERVICE

FROM scratch
COPY --from=build /server /server
ENTRYPOINT ["/server"]
