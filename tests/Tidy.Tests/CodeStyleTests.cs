using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tidy.Tests;

/// <summary>
/// Checks the rules IDE0040 and IDE0161 of .editorconfig. EnforceCodeStyleInBuild would check them too, but it runs the
/// analyzers of many other style rules as well, which take a fifth of the compiler's time.
/// </summary>
public sealed class CodeStyleTests
{
    [Fact]
    public void Namespaces_are_file_scoped_and_members_state_their_accessibility() =>
        SourceTree.RequireNone("The code must follow .editorconfig.", SourceTree.Files.SelectMany(Check));

    [Theory]
    [InlineData("namespace N { }")]
    [InlineData("namespace N; class C;")]
    [InlineData("public class C { static int _field; }")]
    [InlineData("public class C { C() { } }")]
    [InlineData("public class C { private class D { void M() { } } }")]
    [InlineData("public interface I { public int P { get; } }")]
    public void A_breach_is_found(string text) => Assert.Single(Check(new SourceFile("A.cs", text)));

    private static IEnumerable<Finding> Check(SourceFile file) =>
        from member in CSharpSyntaxTree.ParseText(file.Text).GetRoot()
            .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>()
        let fix = FixFor(member)
        where fix is not null
        select new Finding(file.Path, member.GetLocation().GetLineSpan().StartLinePosition.Line + 1, fix);

    private static string? FixFor(MemberDeclarationSyntax member) => member switch
    {
        NamespaceDeclarationSyntax => "use a file-scoped namespace",
        { Parent: InterfaceDeclarationSyntax } => member.Modifiers.Any(SyntaxKind.PublicKeyword) ? "remove public" : null,
        FileScopedNamespaceDeclarationSyntax or GlobalStatementSyntax or ExtensionBlockDeclarationSyntax => null,
        DestructorDeclarationSyntax => null,
        ConstructorDeclarationSyntax when member.Modifiers.Any(SyntaxKind.StaticKeyword) => null,
        _ when member.ChildNodes().OfType<ExplicitInterfaceSpecifierSyntax>().Any() => null,
        _ when member.Modifiers.Any(word => word.Text is "public" or "internal" or "protected" or "private" or "file") => null,
        _ => "add an accessibility modifier",
    };
}
