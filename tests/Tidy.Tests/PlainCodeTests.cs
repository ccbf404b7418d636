using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tidy.Tests;

/// <summary>Keeps the way into a run and the view of it fit to be the model for other code.</summary>
public sealed class PlainCodeTests
{
    private const int ColumnsMax = 130;

    // Add a folder or file when it has been rewritten.
    private static readonly Regex Model = new(
        @"FedActors\.Reports/Views/|Core/Findings/(Finding|LossCheck|Model)"
        + @"|Analyses/(SavedModels/(Fitted|Planned|Inference|AutoModels|Rescoring)|Features|Fitters/(Additive|Contests))/"
        + @"|Analyses/(SavedModels/Blended|SiteModels)/"
        + @"|/(\w+Release|OpenSite|(Column|Study)Agreement|ColumnScaling|ScoreSum)\.cs"
        + @"|FedActors\.Node/(Actors/|Program|Sessions/(ClientSession|Session))|Daemon/Nodes/I|Sites/(Steps|Module)/"
        + @"|src/(\w+/)?FedActors\.(Runs|Jobs|Prediction|Torch\.Jobs)/"
        + @"|/(RunProgress|RunSnapshot|SiteStates|StoredResult|DisclosedScores|UnscoredRun|RunStatusText|SeedStatusText)\.cs");

    private static IEnumerable<SourceFile> ModelFiles => SourceTree.Sources.Where(file => Model.IsMatch(file.Path));

    [Fact]
    public void Conditional_operators_are_neither_nested_nor_chained() =>
        SourceTree.RequireNone("Use guard clauses or a switch.", ModelFiles.SelectMany(FindNested));

    [Fact]
    public void Lines_keep_to_the_declared_width() => SourceTree.RequireNone(
        $"A line has at most {ColumnsMax} columns.",
        from file in ModelFiles
        from line in file.Text.Split('\n').Index()
        where line.Item.Length > ColumnsMax
        select new Finding(file.Path, line.Index + 1, $"{line.Item.Length} columns"));

    [Theory]
    [InlineData("a ? 1 : 2", 0)]
    [InlineData("(a ? 1 : 2) + (b ? 1 : 2)", 0)]
    [InlineData("a ? 1 : b ? 2 : 3", 1)]
    [InlineData("a ? F(b ? 1 : 2) : 3", 1)]
    public void Nested_operators_are_counted(string code, int count) =>
        Assert.Equal(count, FindNested(new("C.cs", $"var x = {code};")).Count());

    private static IEnumerable<Finding> FindNested(SourceFile file) =>
        from choice in CSharpSyntaxTree.ParseText(file.Text).GetRoot().DescendantNodes().OfType<ConditionalExpressionSyntax>()
        where choice.Ancestors().OfType<ConditionalExpressionSyntax>().Any()
        select new Finding(file.Path, choice.GetLocation().GetLineSpan().StartLinePosition.Line + 1, "?: inside another");
}
