package lint

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
)

// judging are the packages that decide verdicts and tell stories. There, a field Text is a sentence too.
const judging = "scenarios scenarios/story scenarios/shrink nodes/app"

var sentenceRule = rule{
	"sentences", "a better wording must not change a verdict or a story: pass the fact as a field or an argument",
	each("sim/simtest scenarios/... nodes/... telemetry/... tui/... web cmd/... internal/view/...", lookSentences),
}

// searches are the functions of the packages strings and regexp that take a text apart.
var searches = regexp.MustCompile(`^(Has(Prefix|Suffix)|Cut|Contains$|(Last)?Index$|Split|Fields|(Find|Match).*String)`)

// lookSentences finds code that searches a field with one of our sentences, or compares it with a fixed text.
func lookSentences(_ *repo, f *file, report func(at ast.Node, format string, args ...any)) {
	fields := []string{"Reason", "Detail", "Skipped", "Explain", "Claim", "Help"}
	if in(f.dir, judging) {
		fields = append(fields, "Text")
	}
	isSentence := func(e ast.Expr) bool {
		field, ok := e.(*ast.SelectorExpr)
		return ok && slices.Contains(fields, field.Sel.Name)
	}
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			function, ok := n.Fun.(*ast.SelectorExpr)
			if ok && searches.MatchString(function.Sel.Name) && !isPackage(function.X, "slices") && len(n.Args) > 0 && isSentence(n.Args[0]) {
				report(n, "%s reads a sentence", function.Sel.Name)
			}
		case *ast.BinaryExpr:
			text, ok := n.Y.(*ast.BasicLit)
			if ok && (n.Op == token.EQL || n.Op == token.NEQ) && text.Kind == token.STRING && text.Value != `""` && isSentence(n.X) {
				report(n, "compares a sentence with %s", text.Value)
			}
		}
		return true
	})
}

func isPackage(e ast.Expr, name string) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == name
}
