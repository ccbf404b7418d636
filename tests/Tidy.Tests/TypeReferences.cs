using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tidy.Tests;

/// <summary>A line of one source file that uses a type declared in another.</summary>
public sealed record TypeReference(string FromPath, int Line, string Type, string ToPath);

/// <summary>
/// Finds the types that each source file names or calls extension members of. The compiler resolves the names, because
/// global usings hide them and a public type may have a namespace other than its folder.
/// </summary>
public sealed class TypeReferences
{
    private const string ImplicitUsings =
        "global using System; global using System.Collections.Generic; global using System.IO; global using System.Threading;";

    private readonly CSharpCompilation _compilation;
    private readonly ILookup<string, string> _pathsByName;

    public TypeReferences(IEnumerable<SourceFile> sources)
    {
        SyntaxTree[] trees =
            [.. sources.AsParallel().AsOrdered().Select(file => CSharpSyntaxTree.ParseText(file.Text, path: file.Path))];
        _compilation = CSharpCompilation.Create(
            "sources", [.. trees, CSharpSyntaxTree.ParseText(ImplicitUsings)],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)]);
        _pathsByName = trees.SelectMany(tree => DeclaredNames(tree).Select(name => (Name: name, Path: tree.FilePath)))
            .ToLookup(declared => declared.Name, declared => declared.Path);
    }

    /// <summary>Whether a call that does not resolve counts as a use of every extension method with its name.</summary>
    public bool GuessesExtensions { get; init; } = true;

    /// <summary>
    /// Returns the references for which <paramref name="wanted"/> accepts the using file and the declaring file.
    /// </summary>
    public IEnumerable<TypeReference> Find(Func<string, string, bool> wanted) => _compilation.SyntaxTrees.AsParallel().AsOrdered()
        .SelectMany(tree => Find(tree, path => wanted(tree.FilePath, path))).ToList();

    private IEnumerable<TypeReference> Find(SyntaxTree tree, Func<string, bool> wanted)
    {
        SemanticModel model = _compilation.GetSemanticModel(tree);
        HashSet<string> found = [];
        foreach (SimpleNameSyntax name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>())
        {
            // Resolving is slow, so it is done only for a name that a wanted file declares, until that file is found.
            string text = name.Identifier.ValueText;
            IEnumerable<string> declaring = _pathsByName[text].Concat(_pathsByName[text + "Attribute"]);
            if (!declaring.Any(path => wanted(path) && !found.Contains(text + path)))
            {
                continue;
            }

            foreach ((string type, string path) in Resolve(model, name))
            {
                if (wanted(path) && found.Add(text + path))
                {
                    int line = name.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
                    yield return new TypeReference(tree.FilePath, line, type, path);
                }
            }
        }
    }

    private IEnumerable<(string Type, string Path)> Resolve(SemanticModel model, SimpleNameSyntax name)
    {
        SymbolInfo info = model.GetSymbolInfo(name);
        IEnumerable<ISymbol> symbols = info.Symbol is { } resolved ? [resolved] : PreferOwnProject(info.CandidateSymbols, name);
        if (!symbols.Any() && name.Parent is MemberAccessExpressionSyntax or MemberBindingExpressionSyntax)
        {
            // The receiver's type is from a package, which this compilation lacks: any such extension method may be meant.
            symbols = model.Compilation.GetSymbolsWithName(name.Identifier.ValueText, SymbolFilter.Member)
                .OfType<IMethodSymbol>()
                .Where(method => method is { IsExtensionMethod: true, Parameters: [{ Type.TypeKind: TypeKind.Error }, ..] });
        }

        // For a receiver of unknown type, the compiler offers every extension property with that name.
        bool isGuess = name.Parent is MemberAccessExpressionSyntax access
            && model.GetTypeInfo(access.Expression).Type is { TypeKind: TypeKind.Error };
        return symbols.Select(symbol => symbol switch
            {
                IPropertySymbol { ContainingType.ExtensionParameter.Type.TypeKind: not TypeKind.Error } when isGuess => null,
                IMethodSymbol { IsExtensionMethod: true } when info.Symbol is null && !GuessesExtensions => null,
                INamedTypeSymbol type => type,
                IMethodSymbol { IsExtensionMethod: true } => symbol.ContainingType,
                IMethodSymbol { MethodKind: MethodKind.Constructor } => symbol.ContainingType,
                { ContainingType.IsExtension: true } => symbol.ContainingType.ContainingType,
                _ => null,
            })
            .OfType<INamedTypeSymbol>()
            .SelectMany(type => type.DeclaringSyntaxReferences.Select(place => (type.Name, place.SyntaxTree.FilePath)));
    }

    /// <summary>This compilation has the global usings of all projects, so a name can be ambiguous only here.</summary>
    private static IEnumerable<ISymbol> PreferOwnProject(IReadOnlyList<ISymbol> candidates, SimpleNameSyntax name)
    {
        string project = SourceTree.ProjectOf(name.SyntaxTree.FilePath);
        ISymbol[] own = [.. candidates.OfType<INamedTypeSymbol>().Where(type =>
            type.DeclaringSyntaxReferences.Any(place => SourceTree.ProjectOf(place.SyntaxTree.FilePath) == project))];
        return own is [] ? candidates : own;
    }

    private static IEnumerable<string> DeclaredNames(SyntaxTree tree) => tree.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
        .Select(node => node switch
        {
            BaseTypeDeclarationSyntax { Parent: not TypeDeclarationSyntax } type => type.Identifier.ValueText,
            DelegateDeclarationSyntax { Parent: not TypeDeclarationSyntax } type => type.Identifier.ValueText,
            MethodDeclarationSyntax method when IsExtension(method) => method.Identifier.ValueText,
            PropertyDeclarationSyntax { Parent: ExtensionBlockDeclarationSyntax } property => property.Identifier.ValueText,
            _ => null,
        })
        .OfType<string>();

    private static bool IsExtension(MethodDeclarationSyntax method) => method.Parent is ExtensionBlockDeclarationSyntax
        || method.ParameterList.Parameters is [var first, ..] && first.Modifiers.Any(SyntaxKind.ThisKeyword);
}
