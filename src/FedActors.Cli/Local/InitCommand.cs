namespace FedActors.Cli.Local;

/// <summary><c>fedactors init</c>: creates a federation on this machine or, with <c>--host</c>, on several.</summary>
internal static class InitCommand
{
    public static Command Build()
    {
        var sites = new Argument<string[]>("SITE[=FILE]")
        {
            Description = "A site's name (lower-case letters of any script, digits and hyphens) and, optionally, its table "
                + "or its image folder, which has one subfolder per class. The data are read in place, not copied. Without "
                + "files, --label or --analysis, the sites use generated data. With --host, give only names, or none.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Option<string> to = Options.Required("--to", "DIR", "A new or empty directory for the federation. The run is named "
            + "after the directory.");
        Option<string[]> set = Options.SettingChanges("Add a setting: node.*, trainer.*, data.csv.* and, with image folders, "
            + "data.pictures.* settings go into every site's node.conf, and all others into run.conf. Paths are relative to the "
            + "file that receives the setting.");
        Option<int?> port = Options.Port("--port", "The port that the seed node listens on. Default: the port in --host, "
            + $"unless that names an ingress; otherwise {LocalFederation.DefaultPort}.");
        Option<string?> host = Options.Text("--host", "NAME[:PORT]", "Set up several machines. Give the seed node's public name "
            + "or IP address, or wss://NAME if an HTTPS ingress ends TLS in front of it. The sites then join by invitation, and "
            + "--set takes only settings of the seed node and of a first run.");
        Option<bool> noRun =
            Options.Flag("--no-run", "Let the federation start without a run. The run file is only an example for "
            + "fedactors start.");
        return new DocumentedCommand(
            "init",
            "Create a federation on this machine: a certificate authority, all kits and a run file. With --host, create "
            + "one for several machines.",
            "fedactors init --to study north=north.csv south=south.csv east=east.csv --label outcome --model auto",
            "fedactors init --to study north=north.csv south=south.csv east=east.csv --label outcome --model trees",
            "fedactors init --to study north=north.csv south=south.csv east=east.csv --label outcome --model auto --epsilon 3",
            "fedactors init --to study north=north.csv south=south.csv --analysis glm --family binomial --formula 'outcome~age+sex'",
            "fedactors init --to photos north=photos-north south=photos-south --model cnn",
            "fedactors init --to study north=north.csv south=south.csv --label outcome --model train.py",
            "fedactors init --to clinics north south east --no-run --set data.source=none",
            "fedactors init --to trial north south east",
            "fedactors init --to hospitals --host seed.example.org north south")
        {
            sites, to, host, JobOptions.Chosen, JobOptions.Protection, InitPrivacy.Confirm, InitClasses.Distinct,
            noRun, set, InitSiteSettings.Option, port, KitCommands.Days, Options.Verbose,
        }.Does(parsed => Session.Interruptible(stop =>
        {
            stop.SayGoodbye = () => Console.Error.WriteLine("fedactors: stopped; the federation was not created.");
            var federation = new LocalFederation(parsed.GetValue(to)!);
            RequireEmpty(federation.Root);
            IReadOnlyList<InitSite> named =
                InitSiteSettings.Apply(InitSite.ParseAll(parsed.GetValue(sites)!), parsed.GetValue(InitSiteSettings.Option)!);
            TimeSpan lifetime = ProvisionCommand.Days(parsed.GetValue(KitCommands.Days), IssueOrder.DefaultLifetime);
            if (parsed.GetValue(host) is not null && parsed.GetValue(noRun) && JobOptions.FindFirstGiven(parsed) is { } idle)
            {
                throw new UsageException($"with --host and --no-run, {idle.Name} has no effect. Pass it to `fedactors start`.");
            }

            RunJob job = JobOptions.Read(parsed, parsed.GetValue(set)!);
            if (parsed.GetValue(InitPrivacy.Confirm) && (job.Epsilon is null || parsed.GetValue(host) is not null))
            {
                throw new UsageException($"{InitPrivacy.Confirm.Name} applies only with --epsilon and the sites' files.");
            }

            if (parsed.GetValue(host) is { } address)
            {
                var deployment = new InitDeployment(federation, InitHost.Parse(address, parsed.GetValue(port)), named);
                return Print(deployment.Create(
                    InitPlan.ChooseModel(job, named), parsed.GetValue(InitClasses.Distinct), lifetime));
            }

            if (named is [])
            {
                throw new UsageException("fedactors init needs SITE[=FILE], or --host NAME. See fedactors init --help.");
            }

            job = named[0].HasImages ? job : InitPlan.ChooseModel(job, named);
            IReadOnlyList<string> chosen = JobSettings.Choose(job, named[0].HasImages);
            bool needsExample = parsed.GetValue(noRun) && chosen is [] && job.File is null
                && named.Any(site => site.File is not null);
            chosen = needsExample ? ["analysis.kind=describe"] : chosen;
            chosen = parsed.GetValue(noRun) && LeavesCodeOpen(job, named) ? ["model.kind=module"] : chosen;
            if (job.Epsilon is not null)
            {
                (job, named) = InitPrivacy.Prepare(job, chosen, named,
                    parsed.GetValue(InitPrivacy.Confirm), parsed.GetValue(InitClasses.Distinct));
            }

            InitPlan CreatePlan(string[] allowed) => new(
                federation.Name, named, job.File, job.FindOwnNetwork(),
                [.. chosen, .. job.CollectOverrides().Settings, .. allowed])
            {
                HasRun = !parsed.GetValue(noRun),
            };
            InitPlan plan = CreatePlan([]);
            (long?[] rows, Schema? schema, InitTable[] tables) = Prepare(plan, parsed.GetValue(InitClasses.Distinct));
            if (InitAllowances.Ask(plan, tables, AllowanceQuestion.AtTerminal) is [_, ..] allowances)
            {
                plan = CreatePlan(allowances);
                (rows, schema, tables) = Prepare(plan, parsed.GetValue(InitClasses.Distinct));
            }

            new InitWriter(federation, plan, parsed.GetValue(port) ?? LocalFederation.DefaultPort, lifetime)
                .Write(schema, stop.Token);
            var summary = new InitSummary(federation, plan, tables)
            {
                IsBrief = parsed.IsBrief, SuggestsAuto = DefaultModel.IsOpen(job),
            };
            return Print(summary.Describe(rows, schema));
        }));
    }

    /// <summary>Whether the sites have no tables, and only later runs will bring the code that loads their data.</summary>
    private static bool LeavesCodeOpen(RunJob job, IReadOnlyList<InitSite> sites)
    {
        ConfigSection stated = ConfigurationLoader.Parse("", "--set", job.CollectOverrides().Settings);
        return job is { File: null, Model: null } && job.FindOwnNetwork() is null && sites.All(site => site.File is null)
            && !stated.HasValue("model.kind") && stated.String("data.source", "") == "none";
    }

    private static int Print(IEnumerable<string> lines)
    {
        lines.ToList().ForEach(line => Console.Out.WriteLine(Screen.Printable(line)));
        return ExitCode.Done;
    }

    /// <summary>Checks the run against the sites' data, and drafts the table of columns.</summary>
    private static (long?[] Rows, Schema? Schema, InitTable[] Tables) Prepare(InitPlan plan, bool hasDistinctClasses)
    {
        if (!plan.UsesSiteData || plan.HasImages)
        {
            return Check(plan, hasDistinctClasses);
        }

        InitCosts.RequireLimits(plan);
        var columns = new InitColumns(plan.Run, plan.Sites, plan.NodeOf);
        plan.ReadBy(columns.Kinds);
        int settings = plan.Sites.Sum(site => site.Settings.Count);
        InitEvidence evidence = plan.ShareEvidence();
        if (plan.Sites.Sum(site => site.Settings.Count) > settings)
        {
            // A site may now use a column that it has skipped alone, or have a person.
            columns = new InitColumns(plan.Run, plan.Sites, plan.NodeOf);
            plan.ReadBy(columns.Kinds);
        }

        InitQuestions questions = evidence.Ask(plan.Run.PersonPrivacy is null ? columns.Ask() : columns.AskAboutDeclared());
        if (plan.Run.PersonPrivacy is not null || questions.Columns.Any(columns.IsRequired))
        {
            // The run's own comparison of the sites is impossible, so the files' magnitudes stand in for it.
            columns.AskAboutUnits(questions);
            questions.RequireNone();
        }

        if (questions.Exist)
        {
            questions.RequireNone(CheckWithout(plan, questions.Columns));
        }

        (long?[] Rows, Schema? Schema, InitTable[] Tables) result = Check(plan, hasDistinctClasses);
        plan.ReadBy(columns.Draft(plan, result.Tables, result.Schema));
        return result;

        string? CheckWithout(InitPlan trial, IEnumerable<string> unclear)
        {
            unclear.Distinct().ToList().ForEach(name => trial.Add($"data.ignored+={HoconText.Quoted(name)}"));
            try
            {
                _ = Check(trial, hasDistinctClasses);
                return null;
            }
            catch (InitQuestions.UnansweredException more)
            {
                questions.AddAll(more.Questions);
                return null;
            }
            catch (Exception error) when (error is UsageException or MalformedInputException)
            {
                return error.Message;
            }
        }
    }

    private static (long?[] Rows, Schema? Schema, InitTable[] Tables) Check(InitPlan plan, bool hasDistinctClasses)
    {
        if (plan.Run.PrivateStudy() is { } study)
        {
            return (InitPrivacy.Check(plan, study), null, []);
        }

        InitTable?[] ReadTables() => plan.HasImages ? [] : [.. plan.Sites.Select(site => InitTables.Check(plan, site))];
        InitTable?[] bySite = ReadTables();
        if (plan.DraftTimeColumn(bySite))
        {
            bySite = ReadTables();
        }

        if (InitClasses.KeepRare(plan, bySite))
        {
            bySite = ReadTables();
        }

        InitTable[] tables = [.. bySite.OfType<InitTable>()];
        ForecastCheck.RequireOneSpacing([.. tables.Select(table => table.Spacing).OfType<SiteSpacing>()]);
        InitFindings.Report([.. tables.Select(table => table.Findings).OfType<InitFindings>()]);
        InitDisclosure.WarnOfPredictors(plan, tables);
        InitDisclosure.RequireFeature(plan, tables);
        InitClasses.Agree(plan, tables, hasDistinctClasses);
        Schema? schema = InitSchema.Of(plan, tables);
        InitSchema.RequireAgreement(plan, tables);
        InitQuestions.RequireNoneIn(LabelTrends.Compare(plan.Sites.Zip(bySite, (site, table) => (site.Name, table?.Trends))));
        long?[] rows = plan.HasImages
            ? [.. plan.Sites.Select(site => InitImages.Check(plan, site, schema!))]
            : [.. bySite.Select(table => table?.Rows)];
        return (rows, schema, tables);
    }

    private static void RequireEmpty(string directory)
    {
        OutputPlace.RequireDirectory("--to", directory);
        if (Directory.Exists(directory)
            && Directory.EnumerateFileSystemEntries(directory).Order(StringComparer.Ordinal).FirstOrDefault() is { } entry)
        {
            throw new UsageException(
                $"--to is {directory}, which contains {Path.GetFileName(entry)}, but init never overwrites files. Specify a new "
                + "or empty directory.");
        }
    }
}
