namespace FedActors.Cli.Checks;

/// <summary><c>fedactors check</c>: one short task at one site, without a cluster.</summary>
internal static class CheckCommand
{
    private const double SecondsDefault = 10;

    public static Command Build()
    {
        var file = new Argument<string>("FILE.conf") { Description = "A run's file with data, or a node's node.conf." };
        Option<string?> run = Options.Text(
            "--run", "FILE", "With a node's file: the run's file, which has the model, the training settings and the deadline, "
                + "or the analyses.");
        Option<string?> dataSet = Options.Text("--data-set", "NAME", "With a node's file: one of node.data-sets.");
        Option<int?> centre = new("--centre")
        {
            Description = "The part of divided data to try, from 0; node.centre or the largest unless given.", HelpName = "N",
        };
        Option<double?> seconds = Options.Positive(
            "--seconds", $"Stop training after so many seconds and estimate the rest; {SecondsDefault} unless given.");
        Option<string?> data = Options.Text("--data", "DIR", "The data set's directory instead of the file's.");
        return new DocumentedCommand(
            "check", "Try a site's data and script for one short task, and report what will travel and how long a round takes.",
            "fedactors check run.conf", "fedactors check kits/berlin/node.conf --run run.conf --json")
        {
            file, run, dataSet, centre, seconds, data, Options.Set, Options.Json,
        }.Does(parsed =>
        {
            string path = parsed.GetValue(file)!;
            (string? runFile, string? set) = (parsed.GetValue(run), parsed.GetValue(dataSet));
            if (StudyCheck.Read(path, parsed.Settings, runFile, set) is { } study)
            {
                Option[] ofTraining = [centre, seconds, data];
                return ofTraining.FirstOrDefault(each => parsed.GetResult(each) is not null) is { } unused
                    ? throw new UsageException($"{unused.Name} is for runs that train, and this one has analyses. Leave it out.")
                    : StudyCheck.Run(study.Node, study.Run, parsed);
            }

            using var site = CheckedSite.Read(path, parsed.Settings, runFile, set);
            DownloadedImages.Require(site.Options.Data, parsed.GetValue(data));
            FederatedTask task = FederatedTaskFactory.Create(site.Options, parsed.GetValue(data));
            using (task.Processes)
            {
                TimeSpan limit = TimeSpan.FromSeconds(Math.Min(parsed.GetValue(seconds) ?? SecondsDefault, 86_400));
                CheckReport report = new SiteCheck(site, task, site.Choose(parsed.GetValue(centre), task)).Run(limit);
                if (parsed.WantsJson)
                {
                    JsonAnswer.Print(report, CheckJson.Default.CheckReport);
                }
                else
                {
                    Console.Out.WriteLine(Screen.Printable(string.Join('\n', CheckText.Lines(report))));
                }

                return report.Problems.Count == 0 ? ExitCode.Done : ExitCode.Failed;
            }
        });
    }
}
