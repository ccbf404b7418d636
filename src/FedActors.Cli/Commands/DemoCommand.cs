using System.Diagnostics;
using System.Text.Json.Nodes;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors demo</c>: a real cluster on this machine, one seed and five nodes as processes, in half a minute.</summary>
internal static class DemoCommand
{
    public static Command Build()
    {
        Option<string?> output = Options.Text("--out", "DIR", "Where the model and the logs of the processes go; runs/demo unless given. An earlier demo's are replaced.");
        return new DocumentedCommand("demo",
            "Run a real cluster with two runs on this machine: one seed and four nodes over mutual TLS, a fifth that joins, one that is killed, "
            + "then the seed. Half a minute.", "fedactors demo") { output, Options.Json }
            .Does(parsed => Run(parsed.GetValue(output) ?? Path.Combine("runs", "demo"), parsed.WantsJson));
    }

    private static int Run(string output, bool wantsJson) => Session.Interruptible(stop =>
    {
        OutputPlace.RequireDirectory("--out", output);
        Prepare(output);
        Screen screen = Screen.For(wantsJson);
        stop.SayGoodbye = () => screen.SayAfterAll("stopped; the demo's processes end with it.");
        long began = Stopwatch.GetTimestamp();
        var board = new DemoBoard(() => Stopwatch.GetElapsedTime(began).TotalSeconds);
        using var demo = new DemoRun(output, board);
        string ending = new DemoDisplay(screen, board).Show(() => demo.Execute(stop.Token));
        board.Close();
        Print(board, demo.ModelPath, ending, wantsJson, Stopwatch.GetElapsedTime(began));
        return ExitCode.Done;
    });

    /// <summary>Removes what an earlier demo left, and nothing else.</summary>
    private static void Prepare(string output)
    {
        Directory.CreateDirectory(output);
        string[] entries = [.. Directory.EnumerateFileSystemEntries(output).Order(StringComparer.Ordinal)];
        if (entries.FirstOrDefault(entry => Directory.Exists(entry) || !(entry.EndsWith(".log", StringComparison.Ordinal) || Path.GetFileName(entry) == DemoRun.ModelFile)) is { } foreign)
        {
            throw new UsageException($"--out is {output}, which holds {Path.GetFileName(foreign)}, and a demo replaces only what a demo has left. Name a new or empty directory.");
        }

        foreach (string entry in entries)
        {
            File.Delete(entry);
        }
    }

    private static void Print(DemoBoard board, string model, string ending, bool wantsJson, TimeSpan took)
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
                $"demo: {board.Studies.Sum(study => study.Round)} rounds are committed in two runs, and the deaths of a node and of the leading seed cost none of them; "
                    + $"it took {Figures.Seconds(took.TotalSeconds)}",
                .. board.Studies.Select(study => $"run {study.Name}: {study.Round} rounds, {study.RoundsAfterKill} of them after both deaths; "
                    + $"accuracy {Figures.Percent(study.Accuracy)}, loss {Figures.Loss(study.Loss)}"),
                .. board.Sites.Select(site => $"  {site.Name}: {site.Examples} examples, {site.Counted} updates counted{(site.State == "killed" ? ", killed on the way" : "")}"),
                $"model file {model}",
                "",
                "Next:",
                $"  {CommandText.Of("model", "show", model)}   opens it",
                $"  {CommandText.Of("run", "hocon/scenarios/quickstart.conf")}   the same in one process, with thirty centres",
                "  README.md, \"Start a real cluster\": the same by hand, on several machines",
            ])
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }
    }
}
