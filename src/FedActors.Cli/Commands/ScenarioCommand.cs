namespace FedActors.Cli.Commands;

/// <summary><c>fedactors scenario</c>: derives a scenario for the simulator from a real run.</summary>
internal static class ScenarioCommand
{
    public static Command Build()
    {
        Option<string?> to = Options.Text("--to", "FILE", "Also write the scenario to this new HOCON file.");
        return new DocumentedCommand(
            "scenario", "Print a scenario with the speeds, links and outages that a training run has measured.",
            "fedactors scenario --to measured.conf --kit kits/olga")
        {
            Options.Run, to,
        }.Asks((connection, parsed) =>
        {
            string run = connection.Attach(parsed).Name;
            RunOrder scenario = connection.Ask(client => client.ScenarioAsync(run));
            if (parsed.GetValue(to) is { } file)
            {
                ResultFiles.Write(
                    Path.Exists(file) ? throw new UsageException($"{file} exists. Name a new file.") : file, scenario.Settings);
                Console.Error.WriteLine(Screen.Printable(
                    $"To try another deadline: {CommandText.Of("simulate", file, "--set", "run.deadline=30s")}"));
            }

            if (parsed.WantsJson)
            {
                JsonAnswer.Print(scenario, AdminJson.Default.RunOrder);
            }
            else
            {
                Console.Out.Write(scenario.Settings);
            }
        });
    }
}
