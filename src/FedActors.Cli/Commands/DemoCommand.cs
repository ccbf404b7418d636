using System.Diagnostics;
using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors demo</c>: runs a real cluster of one seed node and five nodes on this machine for about half a minute.
/// </summary>
internal static class DemoCommand
{
    public static Command Build()
    {
        Option<string?> output = Options.Text("--out", "DIR", "The directory for the model and the process logs; an earlier "
            + "demo's files are replaced. Default: runs/demo.");
        return new DocumentedCommand("demo",
            "Run a real cluster on this machine for half a minute. Two runs continue while one node straggles, one joins, another node is "
            + "killed, and the seed node is killed.", "fedactors demo") { output, Options.Json }
            .Does(parsed => Run(parsed.GetValue(output) ?? Path.Combine("runs", "demo"), parsed.WantsJson));
    }

    private static int Run(string output, bool wantsJson) => Session.Interruptible(stop =>
    {
        OutputPlace.RequireDirectory("--out", output);
        Prepare(output);
        Screen screen = Screen.For(wantsJson);
        stop.SayGoodbye = () => screen.SayAfterAll("stopped; the demo's processes were also stopped.");
        long began = Stopwatch.GetTimestamp();
        var board = new DemoBoard(() => Stopwatch.GetElapsedTime(began).TotalSeconds);
        using var demo = new DemoRun(output, board);
        string ending = new DemoDisplay(screen, board).Show(() => demo.Execute(stop.Token));
        board.Close();
        Print(board, demo.ModelPath, demo.Participation, ending, wantsJson, Stopwatch.GetElapsedTime(began));
        return ExitCode.Done;
    });

    /// <summary>Deletes the files of an earlier demo. Fails if the directory contains anything else.</summary>
    private static void Prepare(string output)
    {
        Directory.CreateDirectory(output);
        string[] entries = [.. Directory.EnumerateFileSystemEntries(output).Order(StringComparer.Ordinal)];
        if (entries.FirstOrDefault(entry => Directory.Exists(entry) || !(entry.EndsWith(".log", StringComparison.Ordinal) || Path.GetFileName(entry) == DemoRun.ModelFile)) is { } foreign)
        {
            throw new UsageException($"--out is {output}, which contains {Path.GetFileName(foreign)}, but the demo replaces "
                + "only its own files. Specify a new or empty directory.");
        }

        foreach (string entry in entries)
        {
            File.Delete(entry);
        }
    }

    private static void Print(
        DemoBoard board, string model, IReadOnlyList<SiteShare>? shares, string ending, bool wantsJson, TimeSpan took)
    {
        if (wantsJson)
        {
            Console.Out.Write(new JsonObject
            {
                ["committedRounds"] = board.First.Round,
                ["accuracy"] = board.First.Accuracy ?? 0,
                ["loss"] = board.First.Loss ?? 0,
                ["modelDigest"] = board.First.Model,
                ["modelFile"] = model,
                ["nodes"] = board.Sites.Count,
                ["endDetail"] = ending,
                ["wallSeconds"] = took.TotalSeconds,
                ["runs"] = JsonAnswer.List(board.Studies, study => new JsonObject
                {
                    ["runId"] = study.Name,
                    ["committedRounds"] = study.Round,
                    ["roundsAfterRestart"] = study.RoundsAfterKill,
                    ["accuracy"] = study.Accuracy ?? 0,
                    ["loss"] = study.Loss ?? 0,
                    ["modelDigest"] = study.Model,
                }),
            }.ToJsonString());
            return;
        }

        foreach (string line in (string[])
            [
                "",
                $"demo: {board.Studies.Sum(study => study.Round)} rounds were committed in two runs, and none was lost when a "
                + $"node and the leader were killed; the demo took {Figures.Seconds(took.TotalSeconds)}",
                .. board.Studies.Select(study => $"run {study.Name}: {study.Round} rounds, {study.RoundsAfterKill} of them "
                    + $"after both processes were killed; accuracy {Figures.Percent(study.Accuracy)}, loss "
                    + $"{Figures.Loss(study.Loss)}"),
                .. board.Sites.Select(site => $"  {site.Name}: {site.Examples} examples, counted in "
                    + $"{shares?.FirstOrDefault(share => share.Name == site.Name)?.Counted ?? 0} of {board.First.Round} rounds "
                    + $"of run {board.First.Name}{(site.State == "killed" ? ", killed during the run" : "")}"),
                .. ParticipationReport.Findings(shares).Select(site => $"run {board.First.Name}: {site.Finding}"),
                $"model file {model}",
                "",
                "Next:",
                $"  {CommandText.Of("model", "show", model)}   inspect the model",
                $"  {CommandText.Of("run", "hocon/scenarios/quickstart.conf")}   train with thirty sites in one process",
                $"  {CommandText.Of("init", "--help")}   create a federation for your own tables",
            ])
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }
    }
}
