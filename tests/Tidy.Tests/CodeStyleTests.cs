using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tidy.Tests;

/// <summary>
/// Enforces the style rules that .editorconfig makes warnings. EnforceCodeStyleInBuild would also compute every editor hint,
/// whatever its severity, and that takes longer than compiling.
/// </summary>
public sealed class CodeStyleTests
{
    [Fact]
    public void Namespaces_are_file_scoped_and_members_state_their_accessibility() =>
        SourceTree.RequireNone("Code follows .editorconfig.", SourceTree.Files.SelectMany(Check));

    [Fact]
    public void These_are_all_style_rules_that_are_warnings() => Assert.Equal(
        ["dotnet_diagnostic.IDE0161.severity = warning", "dotnet_diagnostic.IDE0040.severity = warning"],
        SourceTree.Read(".editorconfig").Split('\n').Where(line => line.Contains(".IDE") && !line.EndsWith("none")));

    [Theory]
    [InlineData("namespace N { }", 1)]
    [InlineData("class C { int a; int B => a; C() { } void D() { } enum E { F } delegate void G(); }", 7)]
    [InlineData("namespace N; file class C : I { static C() { } ~C() { } void I.A() { } partial void B(); }", 0)]
    [InlineData("internal interface I { void A(); }", 0)]
    public void Violations_are_counted(string text, int count) => Assert.Equal(count, Check(new("C.cs", text)).Count());

    private static IEnumerable<Finding> Check(SourceFile file) =>
        from member in CSharpSyntaxTree.ParseText(file.Text).GetRoot()
            .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>()
        where member is NamespaceDeclarationSyntax || LacksAccessibility(member)
        select new Finding(
            file.Path, member.GetLocation().GetLineSpan().StartLinePosition.Line + 1,
            member is NamespaceDeclarationSyntax ? "use a file-scoped namespace (IDE0161)" : "state the accessibility (IDE0040)");

    private static bool LacksAccessibility(MemberDeclarationSyntax member) => member switch
    {
        BaseNamespaceDeclarationSyntax or GlobalStatementSyntax or ExtensionBlockDeclarationSyntax => false,
        DestructorDeclarationSyntax or { Parent: InterfaceDeclarationSyntax } => false,
        ConstructorDeclarationSyntax when member.Modifiers.Any(SyntaxKind.StaticKeyword) => false,
        MethodDeclarationSyntax when member.Modifiers.Any(SyntaxKind.PartialKeyword) => false,
        _ => !member.ChildNodes().OfType<ExplicitInterfaceSpecifierSyntax>().Any()
            && !member.Modifiers.Any(word => word.Text is "public" or "internal" or "protected" or "private" or "file"),
    };
}
