namespace Tidy.Tests;

/// <summary>Limits the lines of C# in one project, blank lines and comments included.</summary>
public static class ProjectSizes
{
    public const int LinesMax = 18_000;

    public static IEnumerable<Finding> Check(IEnumerable<SourceFile> sources) => sources
        .GroupBy(file => SourceTree.ProjectOf(file.Path), file => file.Text.AsSpan().Count('\n'))
        .Where(project => project.Sum() > LinesMax)
        .Select(project => new Finding($"src/FedActors.{project.Key}", 1, $"{project.Sum()} lines, but the limit is {LinesMax}"));
}
