namespace FedActors.Runs.Models;

/// <summary>Chooses the format of an export, and writes the formats that only rearrange a network's tensors.</summary>
/// <param name="destination">The output file, or the output folder for <see cref="ModelFormat.Peft"/>.</param>
/// <param name="stated">The format; null to infer it from the destination's extension.</param>
internal abstract class NetworkExporter(string destination, ModelFormat? stated, MessageSink messages)
{
    private readonly string _extension = Path.GetExtension(destination).ToLowerInvariant();

    protected string Destination => destination;

    protected ModelFormat? Stated => stated;

    protected MessageSink Messages => messages;

    /// <summary>Whether only the extension .json says what the format is.</summary>
    protected bool IsJsonFile => stated is null && _extension == ".json";

    /// <summary>The format of a model other than trees.</summary>
    protected ModelFormat Format => stated ?? _extension switch
    {
        ".onnx" => ModelFormat.Onnx,
        ".xgboost" => ModelFormat.XGBoost,
        _ => ModelFormat.Safetensors,
    };

    /// <summary>Checks that the destination can be written, before anything is read or downloaded.</summary>
    public void RequireDestination()
    {
        if (Format == ModelFormat.Peft)
        {
            OutputPlace.RequireDirectory("--to", destination);
            return;
        }

        OutputPlace.RequireFile("--to", destination);
    }

    /// <summary>Trees belong to no round, so the model of a given round is never written in their format.</summary>
    public void RequireFormatFor(int? round)
    {
        if (stated == ModelFormat.XGBoost && round is not null)
        {
            throw RefuseXGBoost();
        }
    }

    /// <param name="cause">Why the model is a partial result; null if it is not.</param>
    public static void WarnIfPartial(string? run, string? cause, MessageSink messages)
    {
        if (cause is not null)
        {
            messages.Warn($"the model of run {run} is a partial result ({cause}).");
        }
    }

    protected static UsageException RefuseXGBoost() =>
        new("--format xgboost needs the final model of a run with model.kind = trees. Use --format onnx or safetensors.");

    /// <summary>FedActors cannot evaluate a script's model, so its tensors are copied unchanged.</summary>
    protected ExportedModel CopyTensors(WeightsFile model)
    {
        (model.Stored with { Notes = model.Notes }).Save(destination);
        return new ExportedModel(Identify(model), destination, ModelFormat.Safetensors);
    }

    protected ExportedModel WriteAdapter(string path)
    {
        var adapted = new WeightsFile(path);
        string file = PeftExport.Write(adapted, destination, path);
        return new ExportedModel(Identify(adapted), file, Format);
    }

    protected ExportedModel WriteAdapter(ModelPlace network, ModelFetcher fetcher)
    {
        using var scratch = new ResultFiles();
        scratch.CreateFolder(destination);
        var whole = new WeightsFile(fetcher.AddNetwork(scratch, network, Path.Combine(destination, "whole.safetensors")));
        WarnIfPartial(network.RunId, network.Partial, messages);
        string file = PeftExport.Write(whole, destination, $"the model of run {network.RunId}");
        return new ExportedModel(network, file, Format);
    }

    protected ModelPlace Identify(WeightsFile model) =>
        Identify(ModelCard.Read(model.Notes, model.Path), new TensorFile(model.Stored.Tensors).Digest());

    protected ModelPlace Identify(ModelCard card, Sha256Digest digest)
    {
        WarnIfPartial(card.RunId, card.Partial, messages);
        return new ModelPlace(card.RunId ?? "", card.Round ?? 0, $"{digest}", "") { Partial = card.Partial };
    }
}

internal enum ModelFormat
{
    Safetensors,

    /// <summary>Takes a table's raw columns as inputs.</summary>
    Onnx,

    /// <summary>XGBoost's JSON, for boosted trees.</summary>
    XGBoost,

    /// <summary>The adapter of a peft model, as a folder.</summary>
    Peft,
}

/// <param name="Place">The model's run, round and digest. The run is empty if it is unknown.</param>
/// <param name="File">The file with the model's numbers.</param>
internal sealed record ExportedModel(ModelPlace Place, string File, ModelFormat Format)
{
    /// <summary>Whether the model is the result of an analysis or tree run, and so belongs to no round.</summary>
    public bool IsOfStudy { get; init; }

    /// <summary>The Python module that reads tables for an XGBoost model; otherwise null.</summary>
    public string? ReaderModule { get; init; }
}
