using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Keeps the hosts from imitating what a site discloses and what the sites agree on. See decision 77.</summary>
public sealed class SharedDecisionTests
{
    private static readonly string[] Hosts = ["Seed", "Node", "Runs"];

    private static readonly Regex Decision = new(
        @"\b(StudyMerge\.Run|StudyDescription\.Of|SiteTable\.Of|ScoreDisclosure|SchemaMerge(?!\.)|StudyGrowth|StudyAnswerer"
        + @"|PrivateAnswerer)\b");

    [Fact]
    public void No_host_describes_merges_answers_or_withholds_by_itself() => SourceTree.RequireNone(
        "Call TableRelease, ScoreRelease, StudyRelease, ColumnAgreement or StudyAgreement instead.",
        SourceTree.Sources.Where(file => Hosts.Contains(SourceTree.ProjectOf(file.Path))).SelectMany(Find));

    [Theory]
    [InlineData("var study = StudyMerge.Run(plan, needs, sites);", 1)]
    [InlineData("var draft = new SchemaMerge(sites).Run();", 1)]
    [InlineData("SchemaMerge merge = new(sites);", 1)]
    [InlineData("return ScoreDisclosure.Limit(counts, 5);", 1)]
    [InlineData("return StudyDescription.OfRegion(sites) ?? SchemaMerge.Names(sites);", 0)]
    [InlineData("/// <inheritdoc cref=\"PrivateAnswerer.Answered\"/>", 0)]
    public void A_decision_is_found(string line, int count) => Assert.Equal(count, Find(new("C.cs", line)).Count());

    private static IEnumerable<Finding> Find(SourceFile file) =>
        from line in file.Text.Split('\n').Index()
        where !line.Item.TrimStart().StartsWith("//", StringComparison.Ordinal) && Decision.IsMatch(line.Item)
        select new Finding(file.Path, line.Index + 1, Decision.Match(line.Item).Value);
}
