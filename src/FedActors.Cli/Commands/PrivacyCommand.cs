namespace FedActors.Cli.Commands;

/// <summary><c>fedactors privacy</c>: estimates the cost of differential privacy before a run starts.</summary>
internal static class PrivacyCommand
{
    private const string PlanExample = "fedactors privacy plan --rounds 200 --cohort 100 --population 1000 --epsilon 8 --delta 1e-5 --dimension 199210";
    private const string SpentExample = "fedactors privacy spent --noise 1.1 --rounds 200 --cohort 100 --population 1000 --delta 1e-5";

    public static Command Build() => new DocumentedCommand("privacy", "Plan differential privacy: compute the noise for a "
        + "privacy budget, or the privacy cost of a noise level.", PlanExample)
    {
        BuildPlan(), BuildSpent(), PrivacyErrorCommand.Build(),
    };

    private static DocumentedCommand BuildPlan()
    {
        Option<double?> epsilon = Options.Positive("--epsilon", "The privacy budget of the whole run; smaller is more private.");
        return Finish(new DocumentedCommand(
            "plan", "Compute the noise needed for a privacy budget or a run file. Also show the epsilon spent after each round "
                + "and how the noise affects the updates.", PlanExample,
            "fedactors privacy plan --mechanism distributed --rounds 50 --cohort 100 --population 100 --epsilon 8 --delta 1e-3 --dimension 7850 --corruption-rate 0.1",
            "fedactors privacy plan --mechanism dp-sgd --rounds 20 --examples 6000 --batch-size 60 --epsilon 3 --delta 1e-5",
            "fedactors privacy plan --config hocon/scenarios/private.conf")
        {
            epsilon, PlannedFile.Chosen,
        }, parsed => PlannedFile.IsGiven(parsed)
            ? PlannedFile.Plan(parsed, [(epsilon, "privacy.epsilon"), .. PlannedCircumstances.Settings])
            : PlannedCircumstances.For(parsed, PlannedCircumstances.Require(parsed, epsilon)));
    }

    private static DocumentedCommand BuildSpent()
    {
        Option<double?> noise = Options.Positive("--noise", "The noise multiplier: the standard deviation of the noise on the "
            + "sum, divided by the clipping bound.");
        noise.Required = true;
        return Finish(new DocumentedCommand("spent", "Compute the privacy cost (epsilon) of a noise "
            + "multiplier.", SpentExample) { noise }, parsed => PlannedCircumstances.Of(parsed, parsed.GetValue(noise)!.Value));
    }

    private static DocumentedCommand Finish(DocumentedCommand command, Func<ParseResult, PlanText> plan)
    {
        Option<string?> report = Options.Text("--report", "DIR", "Write an HTML page with the epsilon curve to this directory.");
        command.Add([.. PlannedCircumstances.Settings.Select(each => each.Option), report, Options.Json]);
        return command.Does(parsed =>
        {
            if (parsed.GetValue(report) is { } directory)
            {
                OutputPlace.RequireReport("--report", directory);
                if (PrivacyPlanReport.ObstacleAt(directory) is { } obstacle)
                {
                    throw new UsageException($"cannot use {directory} for --report: {obstacle}. Specify a new or empty "
                        + "directory.");
                }
            }

            string[] words = [.. parsed.Tokens.Select(token => token.Value)];
            Show(plan(parsed), parsed.WantsJson, parsed.GetValue(report), CommandText.Of(words));
        });
    }

    private static void Show(PlanText plan, bool isJson, string? report, string command)
    {
        string? page = report is null ? null : PrivacyPlanReport.Write(report, plan, command);
        if (isJson)
        {
            Console.Out.WriteLine(plan.Json);
            return;
        }

        string[] lines =
        [
            plan.Question, .. plan.Noise, $"epsilon by {plan.Accountant}:", .. plan.Milestones.Select(point => $"  after round {point.Round,-8} {point.Epsilon:0.0000}"), .. plan.Costs,
            .. page is null ? Array.Empty<string>() : [$"report {page}"],
        ];
        Array.ForEach(lines, Console.Out.WriteLine);
    }
}

/// <summary>Computes a differential privacy plan from the settings in a run file.</summary>
internal static class PlannedFile
{
    private static readonly Option<string?> File = Options.Text("--config", "FILE.conf", "Take the parameters from this run "
        + "file instead of from options.");
    private static readonly Option<bool> Examples = Options.Flag("--example-level", "With --config: plan the example-level "
        + "guarantee of a run that also has a client-level guarantee.");

    public static IReadOnlyList<Option> Chosen { get; } = [File, Examples, Options.Set];

    public static bool IsGiven(ParseResult parsed)
    {
        if (parsed.GetValue(File) is not null)
        {
            return true;
        }

        return parsed.GetValue(Examples) || parsed.Settings.Length > 0
            ? throw new UsageException("--set and --example-level apply to a run file; specify one with --config FILE.conf.")
            : false;
    }

    public static PlanText Plan(ParseResult parsed, IReadOnlyList<(Option Option, string Setting)> others)
    {
        if (others.FirstOrDefault(other => parsed.GetResult(other.Option) is { Implicit: false }) is { Option: { } given, Setting: var setting })
        {
            throw new UsageException($"{given.Name} cannot be combined with --config. Change the run file, or use --set "
                + $"{setting}=...");
        }

        string file = ConfigurationFile.Require(parsed.GetValue(File)!);
        FederationOptions options = SettingWarnings.Read(
            TabularSettings.Reader, SettingPlace.AnyFile, ConfigurationLoader.Load(file, parsed.Settings), Terminal.Errors);
        RunOptions run = options.Run;
        bool hasExamples = run.Local.ExamplePrivacy is not null;
        if (parsed.GetValue(Examples) ? !hasExamples : run.Privacy is null && !hasExamples)
        {
            throw new UsageException($"{file} does not enable {(parsed.GetValue(Examples) ? "example-level " : "")}privacy; set "
                + "privacy.mechanism (to protect whole sites) or training.example-privacy.noise-multiplier (to protect "
                + "individual examples).");
        }

        if (run.Privacy is not null && !parsed.GetValue(Examples))
        {
            return PrivacyPlanText.Of(PrivacyPlan.Of(run, SeedTask.Create(options).Shape.Dimension));
        }

        if (options.Data.Source == DataSource.Declared)
        {
            throw new UsageException($"example-level privacy depends on the number of examples at a site, which {file} does not "
                + "specify (data.source = declared); plan with --mechanism dp-sgd --examples N.");
        }

        FederatedTask task = FederatedTask.Create(options);
        IEnumerable<long> examples = Enumerable.Range(0, task.Centres).Select(centre => task.ExamplesOf(new ClientId(centre)));
        return PrivacyPlanText.Of(ExamplePlan.OfCostliest(run.Local, examples, run.RoundsMax, task.Shape.Dimension));
    }
}
