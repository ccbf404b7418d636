using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>The operations on runs and models also run in other people's programs, which own the console and the process.</summary>
public sealed partial class LibraryTests
{
    [Fact]
    public void Runs_and_predictions_leave_the_console_the_exit_code_and_signals_to_their_caller() => SourceTree.RequireNone(
        "Write to a MessageSink, return a result or throw, and take a CancellationToken.",
        SourceTree.Sources.Where(file => SourceTree.ProjectOf(file.Path) is "Runs" or "Analyses").SelectMany(Check));

    [Fact]
    public void Runs_has_no_packages_of_its_own() =>
        Assert.Empty(ProjectArrows.Included(ProjectArrows.Files["Runs"], "PackageReference"));

    [Theory]
    [InlineData("Console.Error.WriteLine(text);", 1)]
    [InlineData("Environment.Exit(1);\nEnvironment.ExitCode = 1;", 2)]
    [InlineData("using var stop = new StopRequest(patience);\nPosixSignalRegistration.Create(signal, handler);", 2)]
    [InlineData("messages.Warn(Environment.NewLine);", 0)]
    public void Uses_of_the_process_are_found(string code, int count) => Assert.Equal(count, Check(new("C.cs", code)).Count());

    private static IEnumerable<Finding> Check(SourceFile file) =>
        from line in file.Text.Split('\n').Index()
        let use = ProcessUse().Match(line.Item)
        where use.Success
        select new Finding(file.Path, line.Index + 1, $"{use.Value} belongs to the program");

    [GeneratedRegex(@"\b(Console|Environment\.(Exit|ExitCode|FailFast)|PosixSignalRegistration|StopRequest|HostFailure)\b")]
    private static partial Regex ProcessUse();
}
