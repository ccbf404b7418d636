using FedActors.Analyses.Models;
using FedActors.Analyses.TreeFiles;

namespace FedActors.Cli.Predictions;

/// <summary>Opens the model named by <c>--model</c>. If <c>--schema</c> is given, that schema is used.</summary>
internal static class ModelSource
{
    private static readonly Option<string?> Model = Options.Text("--model", "FILE", "A model's safetensors file, or the "
        + "directory in which fedactors run saved the model (--out).");
    private static readonly Option<string?> Given = Options.Text("--schema", "FILE.json", "A JSON file that lists the model's "
        + "columns and classes, if the model file does not record them. "
        + "See docs/reference/output-files.md#model-files for an example.");

    public static IReadOnlyList<Option> Chosen { get; } = [Model, Given];

    public static bool HasOtherSchema(ParseResult parsed) => parsed.GetValue(Given) is not null;

    public static bool IsNamed(ParseResult parsed) => parsed.GetValue(Model) is not null;

    /// <summary>Returns the model's path and card without reading its tensors.</summary>
    /// <exception cref="UsageException">No file is named, or the file does not exist.</exception>
    public static (string Path, ModelCard Card) Look(ParseResult parsed)
    {
        string path = PathOf(parsed);
        using FileStream file = File.OpenRead(path);
        ModelCard card = ModelCard.Read(SafetensorsReader.ReadNotes(file, path), path);
        return (path, card with { Schema = Other(parsed)?.Schema ?? card.Schema });
    }

    /// <exception cref="UsageException">No file is named, or the file does not exist.</exception>
    /// <exception cref="MalformedInputException">The file is not a usable model.</exception>
    public static TrainedModel Open(ParseResult parsed) => TrainedModel.Open(PathOf(parsed), Other(parsed));

    /// <summary>
    /// Opens a model that was fitted by an analysis, or returns null if the file holds a model from a training run.
    /// </summary>
    public static FittedModel? OpenFitted(ParseResult parsed) => FittedModelFile.Open(PathOf(parsed)) is not { } fitted ? null
        : parsed.GetValue(Given) is null ? fitted
        : throw new UsageException("--schema does not apply to a model produced by an analysis, because the model file "
            + "contains the formula. Remove the option.");

    /// <summary>Opens boosted trees, or returns null if the file holds another kind of model.</summary>
    public static TreeModelFile? OpenTrees(ParseResult parsed) => TreeModelFile.Open(PathOf(parsed)) is not { } trees ? null
        : parsed.GetValue(Given) is null ? trees
        : throw new UsageException("--schema does not apply to boosted trees, because the model file lists the columns. Remove "
            + "the option.");

    private static string PathOf(ParseResult parsed)
    {
        string named = parsed.GetValue(Model) ?? throw new UsageException("specify the model with --model FILE.safetensors.");
        string inRun = Path.Combine(named, "model.safetensors");
        return File.Exists(inRun) ? inRun
            : Directory.Exists(named) && Directory.GetFiles(named, "model-*.safetensors") is { Length: > 1 } several
            ? throw new UsageException($"{named} contains several models. Specify one: "
                + $"{string.Join(", ", several.Order(StringComparer.Ordinal))}.")
            : Require("--model", named);
    }

    private static ModelCard? Other(ParseResult parsed) => parsed.GetValue(Given) is { } other ? ModelCard.ReadJson(File.ReadAllText(Require("--schema", other)), other) : null;

    public static string Require(string option, string path) => File.Exists(path) ? path
        : throw new UsageException($"{option} is {path}, "
            + $"{(Directory.Exists(path) ? "which is a directory; specify a file." : "which does not exist.")}");
}
