using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>A project's internal types are visible only to the projects that use them.</summary>
public sealed class FriendTests : IDisposable
{
    private static readonly ILookup<string, string> Folders = SourceTree.Paths()
        .Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
        .ToLookup(path => Path.GetFileNameWithoutExtension(path), path => path[..(path.LastIndexOf('/') + 1)]);

    private readonly FriendAssemblies _assemblies = new(AssemblyOf);

    public void Dispose() => _assemblies.Dispose();

    [Fact]
    public void Every_friend_uses_internals() => SourceTree.RequireNone(
        "A project names only the friends that use its internal types or members.",
        ProjectArrows.Files.Values.SelectMany(path => Needless(path, SourceTree.Read(path))));

    [Fact]
    public void A_friend_that_is_gone_or_uses_only_public_types_is_found() => Assert.Equal(
        [2, 3],
        Needless(ProjectArrows.Files["Kernel"], """
            <InternalsVisibleTo Include="FedActors.Core" />
            <InternalsVisibleTo Include="My.Strategies" />
            <InternalsVisibleTo Include="FedActors.Gone" />
            """).Select(finding => finding.Line));

    [Fact]
    public void Only_project_files_name_friends() => Assert.DoesNotContain(
        SourceTree.Sources.Select(file => file.Path).Concat(["Directory.Build.props", "Directory.Build.targets"]),
        path => SourceTree.Read(path).Contains("InternalsVisibleTo", StringComparison.Ordinal));

    private IEnumerable<Finding> Needless(string path, string text) =>
        from line in text.Split('\n').Index()
        let friend = Regex.Match(line.Item, "<InternalsVisibleTo Include=\"([^\"]+)\"").Groups[1].Value
        where friend != "" && !(Folders.Contains(friend) && UsesInternals(friend, Path.GetFileNameWithoutExtension(path)))
        select new Finding(path, line.Index + 1, $"remove this line: {line.Item.Trim()}");

    private bool UsesInternals(string friend, string owner)
    {
        string folder = Folders[friend].Single();
        SourceFile[] files = [.. SourceTree.Files.Where(file => file.Path.StartsWith(folder, StringComparison.Ordinal))];
        DateTime built = File.GetLastWriteTimeUtc(AssemblyOf(friend));
        Assert.SkipWhen(
            files.Any(file => File.GetLastWriteTimeUtc(Path.Combine(SourceTree.Root, file.Path)) > built),
            $"{friend} is not built from its current sources; ./fedactors test --all builds everything.");
        return _assemblies.UsesInternals(friend, owner, files.Select(file => file.Text));
    }

    private static string AssemblyOf(string project) => Path.Combine(
        SourceTree.Root, "artifacts", "obj", project, new DirectoryInfo(AppContext.BaseDirectory).Name, $"{project}.dll");
}
