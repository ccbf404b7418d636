using FedActors.Analyses.SavedModels.Inference;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors model export</c>: exports a model from a running cluster or from a file.</summary>
internal static class ModelExportCommand
{
    private const string Safetensors = "safetensors", Onnx = "onnx", Peft = "peft", XGBoost = "xgboost", Code = "code";

    private static readonly Option<bool> Partial = Options.Flag("--partial", "Accept the model of a run that has only a partial "
        + "result. Without this option, such a model replaces no file, and the exit code is 5.");

    public static Command Build()
    {
        Option<int?> round = new("--round") { Description = "The round whose model is exported; 0 is the initial model. Only "
            + "recent models are kept. Default: the best round if run.best-by is set, otherwise the last "
            + "round.", HelpName = "N" };
        Option<string> to = Options.Required("--to", "FILE", "The output file, or the output folder for peft and code.");
        Option<string?> format = Options.Text("--format", "FORMAT", "The output format: \"safetensors\", \"onnx\" (takes a "
            + "table's raw columns as inputs), \"xgboost\" (XGBoost's JSON, for boosted trees) or \"peft\" (the adapter of a "
            + "peft model). \"code\" fetches the code that the run brought. Default: inferred from the file extension.");
        format.AcceptOnlyFromAmong(Safetensors, Onnx, XGBoost, Peft, Code);
        return new DocumentedCommand("export", "Export a committed model from a running cluster, or convert a model file. An "
            + "interrupted download resumes. With a site's kit, it exports the model that the site keeps.",
            "fedactors model export --kit kits/olga --to model.safetensors",
            "fedactors model export --model model.safetensors --to model.onnx",
            "fedactors model export --model runs/loans --to xgboost.json",
            "fedactors model export --model runs/tuning --format peft --to adapter")
        {
            Options.Run, round, to, format, Partial, Options.Json, ModelSource.Chosen, KitOptions.Chosen,
        }.Does(parsed =>
        {
            if (parsed.GetValue(format) == Code)
            {
                ExportCode(parsed, parsed.GetValue(round), parsed.GetValue(to)!);
                return;
            }

            ModelFormat? stated = parsed.GetValue(format) is { } name ? Enum.Parse<ModelFormat>(name, ignoreCase: true) : null;
            ExportedModel model = Export(parsed, parsed.GetValue(round), parsed.GetValue(to)!, stated);
            Print(parsed, model, parsed.GetValue(to)!);
            if (ExpectsWhole(parsed, parsed.GetValue(round)))
            {
                PartialResultException.ThrowIfPartial(model.Place.RunId, model.Place.Partial);
            }
        });
    }

    private static ExportedModel Export(ParseResult parsed, int? round, string destination, ModelFormat? format)
    {
        if (format == ModelFormat.Peft && round is not null && ModelSource.IsNamed(parsed))
        {
            throw new UsageException(
                "--round selects a round of a cluster run, but --model specifies a model file. Remove one of the two options.");
        }

        var exporter = new ModelExporter(destination, format, Terminal.Errors);
        exporter.RequireDestination();
        if (ModelSource.IsNamed(parsed))
        {
            return ExportFile(ModelSource.Open(parsed));
        }

        exporter.RequireFormatFor(round);
        if (round is null && KitOptions.NamesNodeKit(parsed) && KitOptions.FindSite(parsed) is { } site)
        {
            string file = SiteModelChoice.FindFile(site, parsed.GetValue(Options.Run));
            Terminal.Errors.Note($"exporting this site's own file {file}");
            return ExportFile(SavedModel.Open(file));
        }

        using ClusterConnection cluster = KitOptions.Open(parsed);
        using ClusterRun run = cluster.Attach(parsed);
        string? cause = ExpectsWhole(parsed, round) && cluster.Site is null ? FindPartialCause(run.FetchStatus()) : null;
        KeepWhole(parsed, round, destination, () => cause);
        ExportedModel exported = exporter.Export(run, round);
        return exported with { Place = exported.Place with { Partial = exported.Place.Partial ?? cause } };

        ExportedModel ExportFile(SavedModel model)
        {
            KeepWhole(parsed, round, destination, () => model.Card.Partial);
            return exporter.Export(model);
        }
    }

    /// <summary>The user who has stopped a run, or exports from a running one, knows that it has not finished.</summary>
    private static string? FindPartialCause(RunStatus run) =>
        run.Partial ?? (run is { Outcome: RunOutcome.Failed, Committed: > 0 } ? RunFilter.WordFor(run.Outcome) : null);

    /// <summary>Refuses to replace a file with a partial model that the user has not asked for.</summary>
    private static void KeepWhole(ParseResult parsed, int? round, string destination, Func<string?> findPartialCause)
    {
        if (ExpectsWhole(parsed, round) && Path.Exists(destination) && findPartialCause() is { } cause)
        {
            throw new PartialResultException($"the model is only a partial result ({cause}), so {destination} was not replaced. "
                + "To replace it anyway, add --partial.");
        }
    }

    /// <summary>An explicit --round accepts a partial model.</summary>
    private static bool ExpectsWhole(ParseResult parsed, int? round) => round is null && !parsed.GetValue(Partial);

    private static void ExportCode(ParseResult parsed, int? round, string folder)
    {
        if (ModelSource.IsNamed(parsed) || round is not null)
        {
            throw new UsageException("--format code fetches a whole run's code. Use --run, not --model or --round.");
        }

        if (Path.Exists(folder))
        {
            throw new UsageException($"--to is {folder}, which exists. Specify a new folder for the code.");
        }

        using ClusterConnection cluster = KitOptions.Open(parsed);
        string run = cluster.Attach(parsed).Name;
        (ModelPlace network, CodeArchive code) = new ModelFetcher(cluster, CancellationToken.None).SaveCode(run, folder);
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(network, AdminJson.Default.ModelPlace);
            return;
        }

        Console.Out.WriteLine(Screen.Printable($"{Path.Combine(folder, code.Entry.File)}: code {code.Digest} of run {run}"));
    }

    private static void Print(ParseResult parsed, ExportedModel model, string destination)
    {
        ModelPlace place = model.Place;
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(place, AdminJson.Default.ModelPlace);
            return;
        }

        bool namesRound = !model.IsOfStudy && place.RunId.Length > 0;
        string origin = namesRound ? $"model of run {place.RunId} after round {place.Round}, " : "";
        long bytes = new FileInfo(model.File).Length;
        Console.Out.WriteLine(Screen.Printable($"{model.File}: {origin}{bytes} bytes, model digest {place.Digest}"));
        if (place is { BestBy: { } measure, LastRound: { } last })
        {
            Console.Out.WriteLine($"This is the run's best model by {measure} ({place.Value:0.####}{DescribeBasis(place)}) "
                + $"in {Figures.Count(last, "round")}; --round {last} fetches the last model.");
        }

        Console.Out.WriteLine(model.Format switch
        {
            ModelFormat.Onnx => "To use the model, see the Python example in docs/reference/predictions.md",
            ModelFormat.XGBoost =>
                $"{model.ReaderModule} reads tables for this model; see the Python example in docs/reference/boosted-trees.md",
            ModelFormat.Peft => $"Use it: peft.PeftModel.from_pretrained(base, \"{destination}\")",
            _ => $"Show it: {CommandText.Of("model", "show", model.File)}",
        });
    }

    private static string DescribeBasis(ModelPlace best) => best switch
    {
        _ when best.BestBy == MetricGoal.Validation.Name => " on the sites' validation rows",
        { IsPooled: true } => " over the sites' test data",
        { IsMedian: true } => ", the median of the sites' test scores",
        _ => $" on {MetricText.SeedRows}",
    };
}
