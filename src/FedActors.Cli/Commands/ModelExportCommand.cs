using FedActors.Analyses.Models;
using FedActors.Analyses.TreeExports;
using FedActors.Analyses.TreeFiles;
using FedActors.Learning.Onnx;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors model export</c>: exports a model from a running cluster or from a file.</summary>
internal static class ModelExportCommand
{
    private const string Safetensors = "safetensors", Onnx = "onnx", Peft = "peft", XGBoost = "xgboost", Code = "code";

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
            + "interrupted download resumes.",
            "fedactors model export --kit kits/olga --to model.safetensors",
            "fedactors model export --model model.safetensors --to model.onnx",
            "fedactors model export --model runs/loans --to xgboost.json",
            "fedactors model export --model runs/tuning --format peft --to adapter")
        {
            Options.Run, round, to, format, Options.Json, ModelSource.Chosen, ClusterConnection.Chosen,
        }.Does(parsed =>
        {
            string file = parsed.GetValue(to)!;
            if (parsed.GetValue(format) == Code)
            {
                CodeExport.Write(parsed, !ModelSource.IsNamed(parsed) && parsed.GetValue(round) is null ? file
                    : throw new UsageException("--format code fetches a whole run's code. Use --run, not --model or --round."));
                return;
            }

            if (ModelSource.IsNamed(parsed) && parsed.GetValue(round) is not null && parsed.GetValue(format) == Peft)
            {
                throw new UsageException("--round selects a round of a cluster run, but --model specifies a model file. Remove "
                    + "one of the two options.");
            }

            if (parsed.GetValue(format) == Peft)
            {
                ExportAdapter(parsed, parsed.GetValue(round), file);
                return;
            }

            OutputPlace.RequireFile("--to", file);
            string chosen = parsed.GetValue(format) ?? Path.GetExtension(file).TrimStart('.').ToLowerInvariant();
            if (ModelSource.IsNamed(parsed) && ModelSource.OpenTrees(parsed) is { } trees)
            {
                Export(trees, facts: null, file, chosen, parsed.WantsJson);
                return;
            }

            if (parsed.GetValue(format) == XGBoost && (ModelSource.IsNamed(parsed) || parsed.GetValue(round) is not null))
            {
                throw NotTrees();
            }

            bool isOnnx = chosen == Onnx;
            if (ModelSource.IsNamed(parsed) && ModelSource.OpenFitted(parsed) is { } fitted)
            {
                Export(fitted, file, isOnnx, parsed.WantsJson);
                return;
            }

            if (ModelSource.IsNamed(parsed) && !isOnnx && ModelSource.Look(parsed) is var (path, _) && new WeightsFile(path) is { Roles: not null } own)
            {
                // FedActors cannot evaluate a script's model, so its tensors are copied unchanged.
                (own.Stored with { Notes = own.Notes }).Save(file);
                Say(parsed.WantsJson, PlaceOf(own), file, isOnnx);
                return;
            }

            if (ModelSource.IsNamed(parsed))
            {
                TrainedModel model = ModelSource.Open(parsed);
                Write(model, file, isOnnx);
                Say(parsed.WantsJson, PlaceOf(model.Card, model.Digest), file, isOnnx);
                return;
            }

            string fetched = isOnnx ? $"{file}.{Safetensors}" : file;
            ModelPlace place;
            try
            {
                place = Fetch(parsed, parsed.GetValue(round), fetched, needsTrees: chosen == XGBoost);
            }
            catch (ProblemException error) when (error.Problem.Reason == Reasons.NoResult && parsed.GetValue(round) is null)
            {
                ExportResult(parsed, file, chosen);
                return;
            }

            if (isOnnx)
            {
                Write(TrainedModel.Open(fetched), file, isOnnx);
                File.Delete(fetched);
            }

            Say(parsed.WantsJson, place, file, isOnnx);
        });
    }

    private static void Export(FittedModel model, string file, bool isOnnx, bool wantsJson)
    {
        byte[] bytes = isOnnx ? FittedOnnx.Write(model) : FittedModelFile.Write(model);
        NoteDerived(isOnnx ? model.Schema : null);
        DurableFile.Replace(file, stream => stream.Write(bytes), isDurable: false);
        if (isOnnx && string.Join(", ", FittedOnnx.WideInputs(model)) is { Length: > 0 } wide)
        {
            Console.Error.WriteLine(Screen.Printable("note: these inputs are float64, because float32 is not precise enough "
                + $"for them: {wide}"));
        }

        string digest = $"{ModelFile.Digest(FittedModelFile.TensorOf(model))}";
        Say(wantsJson, new ModelPlace(wantsJson ? model.Card.RunId ?? "" : "", 0, digest, ""), file, isOnnx);
    }

    private static void Export(TreeModelFile trees, StudyFacts? facts, string file, string format, bool wantsJson)
    {
        EnsembleText.WarnIfPartial(trees);
        bool isXGBoost = format is XGBoost or "json";
        byte[] bytes = isXGBoost ? XGBoostJson.Write(trees) : format == Onnx ? TreeOnnx.Write(trees) : trees.ToBytes();
        NoteDerived(isXGBoost || format == Onnx ? trees.Schema : null);
        DurableFile.Replace(file, stream => stream.Write(bytes), isDurable: false);
        string module = Path.Combine(Path.GetDirectoryName(file) ?? "", XGBoostJson.ModuleName);
        if (isXGBoost)
        {
            DurableFile.Replace(module, XGBoostJson.WriteModule, isDurable: false);
        }

        IEnumerable<string> renamed = trees.Model.Features.Zip(XGBoostJson.FeatureNames(trees.Model))
            .Where(each => each.First.Name != each.Second).Select(each => $"\"{each.First.Name}\" to \"{each.Second}\"");
        if (isXGBoost && string.Join(", ", renamed) is { Length: > 0 } names)
        {
            Console.Error.WriteLine(Screen.Printable("note: XGBoost does not allow '[', ']' or '<' in feature names, so the "
                + $"export renames {names}"));
        }

        var place = new ModelPlace(wantsJson ? facts?.Run ?? "" : "", 0, $"{trees.Digest}", "") { Partial = facts?.Partial };
        Say(wantsJson, place, file, format == Onnx,
            isXGBoost ? $"{module} reads tables for this model; see the Python example in docs/models/boosted-trees.md" : null);
    }

    private static void NoteDerived(Schema? schema)
    {
        Dictionary<string, string> features = DerivedColumn.Parse(schema?.Derived)
            .Where(derived => DataRequest.Names(schema!.Columns.Select(column => column.Name), derived.Name))
            .ToDictionary(derived => derived.Name, derived => $"{derived.Expression}");
        ErrorLine.Warn(features.Count == 0 ? [] : ["this format cannot carry data.derive, so compute these columns before you "
            + $"call the model: {DerivedColumn.Describe(features)}"]);
    }

    private static UsageException NotTrees() =>
        new("--format xgboost needs the final model of a run with model.kind = trees. Use --format onnx or safetensors.");

    /// <summary>Exports the model from the result of a boosted-tree or analysis run on a cluster.</summary>
    private static void ExportResult(ParseResult parsed, string file, string format)
    {
        using ClusterConnection connection = ClusterConnection.Open(parsed);
        string run = connection.RunOf(parsed);
        (StudyResult result, StudyFacts facts) =
            connection.Ask(client => client.ResultSoFarAsync(run, StoredStudyJson.Default.StoredStudy));
        if (TreeModelFile.Of(result) is { } trees)
        {
            Export(trees, facts, file, format, parsed.WantsJson);
            return;
        }

        Export(format == XGBoost ? throw NotTrees() : OnlyModel(result, facts), file, format == Onnx, parsed.WantsJson);
    }

    private static FittedModel OnlyModel(StudyResult result, StudyFacts facts) =>
        FittedModelFile.Models(facts.Plan ?? new StudyPlan([]), result, facts.Run) switch
        {
            [var only] => only,
            [] => throw new UsageException($"run {facts.Run} did not fit a model; "
                + $"{CommandText.Of("results", "--run", facts.Run)} shows its result."),
            var several => throw new UsageException($"run {facts.Run} fitted {several.Count} models. Save them all with "
                + $"{CommandText.Of("results", "--run", facts.Run, "--to", "DIR")}, then export one with --model FILE."),
        };

    private static ModelPlace Fetch(ParseResult parsed, int? round, string file, bool needsTrees = false)
    {
        using ClusterConnection connection = ClusterConnection.Open(parsed);
        ModelPlace place = Fetch(connection, connection.RunOf(parsed), round, file, needsTrees);
        PartialResultException.WarnIfPartial(place.RunId, place.Partial);
        return place;
    }

    /// <summary>Fetches the trained tensors and adds the frozen tensors from the run's initial model.</summary>
    public static ModelPlace Fetch(ClusterConnection connection, string run, int? round, string file, bool needsTrees = false)
    {
        string first = $"{file}.first", trained = $"{file}.trained";
        ModelPlace place = connection.Ask(client => client.ModelAsync(run, round));
        ModelCard card = needsTrees ? throw NotTrees() : connection.Ask(client => ClusterCard.OfAsync(client, place));
        connection.Ask(client => client.ExportAsync(place, place.Whole is null ? file : trained));
        if (place.Whole is not { } whole)
        {
            card.CopyTo(file, file);
            return place;
        }

        connection.Ask(client => client.ExportAsync(place with { Digest = whole }, first));
        ModelRest.Of(new WeightsFile(first)).Join(TensorFile.Open(trained), card.ToNotes()).Save(file);
        File.Delete(first);
        File.Delete(trained);
        return place;
    }

    private static void ExportAdapter(ParseResult parsed, int? round, string directory)
    {
        OutputPlace.RequireDirectory("--to", directory);
        ModelPlace? place = null;
        string? fetched = ModelSource.IsNamed(parsed) ? null : $"{Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))}.{Guid.NewGuid():N}";
        try
        {
            if (fetched is not null)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(fetched)!);
                place = Fetch(parsed, round, fetched);
            }

            var model = new WeightsFile(fetched ?? ModelSource.Look(parsed).Path);
            string file = PeftExport.Write(model, directory, place is null ? model.Path : $"the model of run {place.RunId}");
            Say(parsed.WantsJson, place ?? PlaceOf(model), file, isOnnx: false, $"Use it: peft.PeftModel.from_pretrained(base, \"{directory}\")");
        }
        finally
        {
            if (fetched is not null && File.Exists(fetched))
            {
                File.Delete(fetched);
            }
        }
    }

    private static ModelPlace PlaceOf(WeightsFile model) =>
        PlaceOf(ModelCard.Read(model.Notes, model.Path), new TensorFile(model.Stored.Tensors).Digest());

    private static ModelPlace PlaceOf(ModelCard card, Sha256Digest digest)
    {
        PartialResultException.WarnIfPartial(card.RunId, card.Partial);
        return new ModelPlace(card.RunId ?? "", card.Round ?? 0, $"{digest}", "") { Partial = card.Partial };
    }

    private static void Write(TrainedModel model, string file, bool isOnnx) =>
        DurableFile.Replace(file, stream =>
        {
            if (isOnnx)
            {
                stream.Write(OnnxExport.Write(model));
                NoteDerived(model.Card.Schema);
            }
            else
            {
                model.Write(stream);
            }
        }, isDurable: false);

    private static void Say(bool wantsJson, ModelPlace place, string file, bool isOnnx, string? next = null)
    {
        if (wantsJson)
        {
            JsonAnswer.Print(place, AdminJson.Default.ModelPlace);
            return;
        }

        string run = place.RunId.Length > 0 ? $"model of run {place.RunId} after round {place.Round}, " : "";
        Console.Out.WriteLine(Screen.Printable($"{file}: {run}{new FileInfo(file).Length} bytes, model digest {place.Digest}"));
        if (place is { BestBy: { } by, LastRound: { } last })
        {
            string basis = by == MetricGoal.Validation.Name ? " on the sites' validation rows"
                : place.IsPooled == true ? " over the sites' test data"
                : place.IsMedian == true ? ", the median of the sites' test scores" : " on the seed node's test rows";
            Console.Out.WriteLine($"This is the run's best model by {by} "
                + $"({place.Value:0.####}{basis}) "
                + $"in {Figures.Count(last, "round")}; --round {last} fetches the last model.");
        }

        Console.Out.WriteLine(next ?? (isOnnx ? "To use the model, see the Python example in "
            + "docs/models/predictions.md" : $"Show it: {CommandText.Of("model", "show", file)}"));
    }
}
