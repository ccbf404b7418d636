namespace FedActors.Core.Rounds;

/// <summary>A run as the store knows it.</summary>
/// <param name="Settings">That configuration as canonical JSON, for whoever checks the run later.</param>
/// <param name="InitialModel">Digest of the model it began with; zeros for a run that waits for its turn.</param>
/// <param name="Wish">What an operator wants of it.</param>
/// <param name="CreatedAt">When it was first opened, by the store's clock; ignored when a run is opened.</param>
public sealed record RegisteredRun(
    string RunId, Sha256Digest Configuration, string Settings, Sha256Digest InitialModel, RunWish Wish, DateTimeOffset CreatedAt)
{
    /// <summary>Whether a seed has led it, and drawn its first model.</summary>
    public bool HasBegun => InitialModel != default;

    /// <summary>The first model with all its tensors, where the run trains only some; null where it trains all.</summary>
    public Sha256Digest? WholeModel => ModelIn("whole", "");

    /// <summary>The weights that <c>model.from</c> names; null if the run draws its first model.</summary>
    internal Sha256Digest? StartingWeights => ModelIn("from", "sha256:");

    /// <summary>Whether both begin with the same settings and the same model.</summary>
    public bool IsSetLike(RegisteredRun other) => (Configuration, Settings, InitialModel) == (other.Configuration, other.Settings, other.InitialModel);

    private Sha256Digest? ModelIn(string setting, string mark)
    {
        if (!Settings.Contains($"\"{setting}\":\"{mark}", StringComparison.Ordinal))
        {
            return null;
        }

        using JsonDocument settings = JsonDocument.Parse(Settings);
        return settings.RootElement.TryGetProperty("model", out JsonElement model) && model.TryGetProperty(setting, out JsonElement value)
            && value.GetString() is { } text && text.StartsWith(mark, StringComparison.Ordinal)
            ? Sha256Digest.ReadName(text[mark.Length..]) : null;
    }
}
