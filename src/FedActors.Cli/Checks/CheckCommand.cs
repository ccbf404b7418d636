namespace FedActors.Cli.Checks;

/// <summary><c>fedactors check</c>: runs one short task at one site, without a cluster.</summary>
internal static class CheckCommand
{
    private const double SecondsDefault = 10;

    public static Command Build()
    {
        var file = new Argument<string?>("FILE.conf")
        {
            Description = "A run file with data settings, or a node's node.conf. With --connection: a kit, its configuration "
                + "file, an invitation, or - to read an invitation from standard input.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option[] ofConnection = [ConnectionCommand.Connection, ConnectionCommand.Kit, ConnectionCommand.Seeds];
        Option<string?> run = Options.Text(
            "--run", "FILE", "The run file to check against when FILE.conf is a node.conf. The run file defines either the "
                + "analyses or the model, training settings and deadline.");
        Option<string?> dataSet = Options.Text("--data-set", "NAME", "The entry of node.data-sets to check when FILE.conf is a "
            + "node.conf.");
        Option<int?> centre = new("--site", "--centre")
        {
            Description = "The zero-based index of the data partition to check. Default: node.centre, or the largest "
                + "partition.", HelpName = "N",
        };
        Option<double?> seconds = Options.Positive(
            "--seconds", "Stop training after this many seconds and estimate the remaining training time. Default: "
                + $"{SecondsDefault}.");
        Option<string?> data = Options.Text("--data", "DIR", "Override the data set's directory.");
        return new DocumentedCommand(
            "check", "Test a site's data and script on one short task, and report what the site would send and how long a "
                + "round takes. With --connection, test the network instead.",
            "fedactors check run.conf", "fedactors check kits/berlin/node.conf --run run.conf --json",
            "fedactors check --connection kits/berlin")
        {
            file, run, dataSet, centre, seconds, data, SandboxCheck.Alone, ofConnection, Options.Set, Options.Json,
        }.Does(parsed =>
        {
            bool isOfConnection = parsed.GetValue(ConnectionCommand.Connection);
            Option[] others = isOfConnection ? [run, dataSet, centre, seconds, data, SandboxCheck.Alone] : ofConnection[1..];
            if (others.FirstOrDefault(each => parsed.GetResult(each) is { Implicit: false }) is { } other)
            {
                throw new UsageException($"{other.Name} has no effect {(isOfConnection ? "with" : "without")} --connection.");
            }

            if (isOfConnection)
            {
                return ConnectionCommand.Run(parsed.GetValue(file), parsed);
            }

            string path = parsed.GetValue(file)
                ?? throw new UsageException("check needs FILE.conf, or --connection with a kit or an invitation.");
            if (parsed.GetValue(SandboxCheck.Alone))
            {
                Option[] ofTask = [run, dataSet, centre, seconds, data];
                return ofTask.FirstOrDefault(each => parsed.GetResult(each) is not null) is { } idle
                    ? throw new UsageException($"{idle.Name} has no effect with --sandbox.") : SandboxCheck.Run(path, parsed);
            }

            AkkaCheck.Report(path, parsed.Settings);
            (string? runFile, string? set) = (parsed.GetValue(run), parsed.GetValue(dataSet));
            if (StudyCheck.Read(path, parsed.Settings, runFile, set) is { } study)
            {
                Option[] ofTraining = [centre, seconds, data];
                return ofTraining.FirstOrDefault(each => parsed.GetResult(each) is not null) is { } unused
                    ? throw new UsageException($"{unused.Name} applies only to training runs, but this is an analysis run. "
                        + "Remove the option.")
                    : StudyCheck.Run(study.Node, study.Run, parsed);
            }

            using var site = CheckedSite.Read(path, parsed.Settings, runFile, set);
            DownloadedImages.Require(site.Options.Data, parsed.GetValue(data), Terminal.Errors);
            FederatedTask task = FederatedTask.Create(site.Options, parsed.GetValue(data));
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
