using System.Text.RegularExpressions;

namespace Tidy.Tests;

public sealed class VersionTests
{
    private static readonly string Current =
        Regex.Match(SourceTree.Read("Directory.Build.props"), "<Version>(.+)<").Groups[1].Value;

    [Theory]
    [InlineData("python/pyproject.toml", "version = \"#\"")]
    [InlineData("deploy/chart/Chart.yaml", "version: #")]
    [InlineData("deploy/chart/Chart.yaml", "appVersion: \"#\"")]
    [InlineData("docs/reference/upgrading.md", "This is release #.")]
    public void Every_part_carries_the_number_of_the_release(string path, string line) =>
        Assert.Contains(line.Replace("#", Current, StringComparison.Ordinal), SourceTree.Read(path), StringComparison.Ordinal);

    [Fact]
    public void The_upgrade_notes_go_back_by_number()
    {
        Version[] releases =
        [
            new(Current),
            .. Regex.Matches(SourceTree.Read("docs/reference/upgrading.md"), "(?m)^## From (.+)$")
                .Select(heading => new Version(heading.Groups[1].Value)),
        ];
        Assert.Equal(releases.Distinct().OrderDescending(), releases);
        Assert.Equal(new Version(0, 1, 0), releases[^1]);
    }
}
