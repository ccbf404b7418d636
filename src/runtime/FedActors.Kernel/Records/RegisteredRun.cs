namespace FedActors.Core.Rounds;

/// <summary>A run's entry in the store.</summary>
/// <param name="Settings">The configuration as canonical JSON, for later audits.</param>
/// <param name="InitialModel">The digest of the initial model; all zeros for a run that is still queued.</param>
/// <param name="Wish">The run's desired state.</param>
/// <param name="CreatedAt">
/// The time at which the run was first opened, by the store's clock. The value passed in when opening a run is ignored.
/// </param>
internal sealed record RegisteredRun(
    string RunId, Sha256Digest Configuration, string Settings, Sha256Digest InitialModel, RunWish Wish, DateTimeOffset CreatedAt)
{
    /// <summary>Whether the run has started, that is, a seed node has become its leader and created its initial model.</summary>
    public bool HasBegun => InitialModel != default;

    /// <summary>The digest of the complete initial model, if the run trains only some tensors; null if it trains all.</summary>
    public Sha256Digest? WholeModel => ModelIn("whole", "");

    /// <summary>
    /// The digest of the weights loaded from <c>model.from</c>; null if the run initialises its model randomly.
    /// </summary>
    internal Sha256Digest? StartingWeights => ModelIn("from", "sha256:");

    /// <summary>The digest of the archive with the code that the run brings; null if it brings none.</summary>
    internal Sha256Digest? CodeArchive => ModelIn("archive", "", section: "named-code");

    /// <summary>Whether both runs have the same settings and the same initial model.</summary>
    public bool IsSetLike(RegisteredRun other) => (Configuration, Settings, InitialModel) == (other.Configuration, other.Settings, other.InitialModel);

    private Sha256Digest? ModelIn(string setting, string mark, string? section = null)
    {
        if (!Settings.Contains($"\"{setting}\":\"{mark}", StringComparison.Ordinal))
        {
            return null;
        }

        using JsonDocument settings = JsonDocument.Parse(Settings);
        return settings.RootElement.TryGetProperty("model", out JsonElement model)
            && (section is null || (model.TryGetProperty(section, out model) && model.ValueKind == JsonValueKind.Object))
            && model.TryGetProperty(setting, out JsonElement value)
            && value.GetString() is { } text && text.StartsWith(mark, StringComparison.Ordinal)
            ? Sha256Digest.ReadName(text[mark.Length..]) : null;
    }
}
