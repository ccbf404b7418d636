using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Tidy.Tests;

/// <summary>Messages, help and the descriptions of settings use the glossary's word for each thing.</summary>
public sealed class TermTests
{
    // Each row has a synonym, the glossary's word, and the texts or paths in which the synonym means something else.
    private static readonly (Regex Synonym, string Term, Regex OtherMeaning)[] Terms =
    [
        Row("centres?|centers?", "site", "(align|justify|place)[a-z-]*: ?center"),
        Row("clients?", "site or node", "Flower|NVFlare|client (certificate|authentication)|clients section|clients, threads"
            + @"|client's fractional|FileRules\.Models|FedActors\.Storage/|/Client(Machine|Executor)\.cs"),
        Row("participants?", "site", "(of|the) participants|Participants at"),
        Row("members?", "site, kit or cluster member", @"cluster member|fedactors members|FedActors\.Cluster/|/ClientAdapters"),
        Row("coordinators?", "seed node"),
        Row("followers?", "standby"),
        Row("administrators?", "operator", @"(network|database)'s administrator|\(or administrator\)|/DialFaults"),
        Row("pictures?", "image", @"(csv|sql), pictures|pictures, (text|pictures)|\{ picture|pictures \{"),
        Row("datasets?", "data set"),
    ];

    // Other programs read these texts: refusals that seed nodes compare, the round line, and the names of sites in JSON.
    private static readonly Regex Released = new(@"this centre has revealed|PlainDisplay\.cs   members $|FoldValidation\.cs centre $");

    [Fact]
    public void Texts_use_one_word_for_one_thing() =>
        SourceTree.RequireNone("Use the terms of docs/reference/glossary.md.", SourceTree.Sources.SelectMany(Check));

    [Theory]
    [InlineData("\"The centre has left.\"", 1)]
    [InlineData("$\"{count} clients wait for the coordinator\"", 2)]
    [InlineData("\"set data.centres, --members-min or centre = 3\"", 0)]
    [InlineData("\"centres\" + \"a cluster member\" + \"a Flower client\" /* a centre */", 0)]
    public void Synonyms_are_found_in_sentences_but_not_in_keys(string code, int count) =>
        Assert.Equal(count, Check(new("C.cs", $"var text = {code};")).Count());

    private static (Regex, string, Regex) Row(string synonym, string term, string otherMeaning = "(?!)") =>
        (new($"""(?<![\w.,/`"|#-]|= )({synonym})(?![\w`"/(-]|\.\w| =)""", RegexOptions.IgnoreCase), term, new(otherMeaning));

    private static IEnumerable<Finding> Check(SourceFile file) =>
        from token in CSharpSyntaxTree.ParseText(file.Text).GetRoot().DescendantTokens()
        where IsText(token)
        from line in token.ValueText.Split('\n')
        where line.Contains(' ')
        let context = $"{file.Path} {line}"
        from row in Terms
        where row.Synonym.IsMatch(line) && !row.OtherMeaning.IsMatch(context) && !Released.IsMatch(context)
        select new Finding(file.Path, token.GetLocation().GetLineSpan().StartLinePosition.Line + 1, $"write {row.Term} in: {line}");

    private static bool IsText(SyntaxToken token) => token.Kind() is SyntaxKind.StringLiteralToken
        or SyntaxKind.InterpolatedStringTextToken or SyntaxKind.SingleLineRawStringLiteralToken
        or SyntaxKind.MultiLineRawStringLiteralToken;
}
