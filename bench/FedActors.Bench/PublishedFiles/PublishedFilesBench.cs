using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Quality;
using FedActors.Data.Published;

namespace FedActors.Bench.PublishedFiles;

/// <summary>Reports the figures of <c>published_files.py</c>, which gives <c>init</c> files as they were published.</summary>
internal static class PublishedFilesBench
{
    public static void RunOpenHalf(BenchReport report) => Run(report, "open");

    public static void RunHalfSetAside(BenchReport report) => Run(report, "aside");

    public static void RunPeopleCodes(BenchReport report) =>
        Report(report, ScriptFigure.Measure("PublishedFiles", "people_codes.py", ListBuilds()), hasMarks: true);

    public static void RunQuestions(BenchReport report)
    {
        if (DatasetLocation.Find("published") is not { } data || !Directory.Exists(Path.Combine(data, "aside")))
        {
            report.Skip("questions", "it needs the tables of open.json and aside.json in published under FEDACTORS_DATA");
            return;
        }

        string[] options = report.IsQuick ? ["--quick"] : [];
        Report(report, ScriptFigure.Measure("PublishedFiles", "questions.py", [data, Programs.Cli, .. options]), !report.IsQuick);
    }

    private static void Run(BenchReport report, string half)
    {
        if (DatasetLocation.Find("published") is not { } data || !Directory.Exists(Path.Combine(data, half)))
        {
            report.Skip("published files", $"it needs the files of {half}.json in published/{half} under FEDACTORS_DATA");
            return;
        }

        if (!QualityPeer.AreInstalled("pandas", "sklearn", "lightgbm"))
        {
            report.Skip("published files", "it needs a Python with pandas, sklearn and lightgbm; FEDACTORS_PYTHON selects it");
            return;
        }

        ScriptFigure[][] builds = ScriptFigure.Measure("PublishedFiles", "published_files.py",
            [half, data, .. ListBuilds(), .. report.IsQuick ? ["--quick"] : Array.Empty<string>()]);

        // The short form has too few files for the marks.
        Report(report, builds, hasMarks: !report.IsQuick);
    }

    private static void Report(BenchReport report, ScriptFigure[][] builds, bool hasMarks)
    {
        foreach (ScriptFigure figure in builds[0])
        {
            ScriptFigure shown = hasMarks ? figure : figure with { AtLeast = null, AtMost = null };
            report.Ours(shown.What, shown.Value, shown.Unit, shown.AtLeast, shown.AtMost, shown.Note);
        }

        foreach (ScriptFigure figure in builds.Skip(1).SelectMany(figures => figures))
        {
            report.Peer($"the other clone: {figure.What}", figure.Value, figure.Unit, figure.Note);
        }
    }

    private static string[] ListBuilds()
    {
        string own = Programs.Cli;
        Programs.OtherClone = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        return Programs.OtherClone is null ? [own] : [own, Programs.Cli];
    }
}
