namespace FedActors.Security.Sums;

/// <summary>
/// Identifies the sum of one attempt. Each site signs a keyed digest of its input, so equal tags from the same sites prove
/// an equal sum. The key is secret, because a plain digest would confirm guesses and disclose the rounding.
/// </summary>
internal sealed class InputTags(ClientMessage.TrainTask task, CohortClient client, ISiteSigner signer, ISiteVerifier verifier)
{
    private const int TagLength = HMACSHA256.HashSizeInBytes;

    private readonly SecAggSetting _setting = task.Masked!.Setting;

    /// <summary>The site in each slot, according to its certificate.</summary>
    public Dictionary<int, ClientId> Sites { get; } = [];

    /// <summary>Privacy noise is drawn again in every attempt, so no two noisy sums are equal.</summary>
    public bool IsRepeatable =>
        task is { Masked: { NoiseDeviation: null, CountDeviation: null }, Terms: not { Privacy: not null } }
        && _setting.CohortMax <= OpenedSum.SitesMax;

    /// <summary>Returns the tag of this site's input, followed by its signature for this attempt.</summary>
    public byte[] Sign(byte[] key, UpdateMasking order)
    {
        // The tag also covers the task. Otherwise a seed node could test whether a setting changes this site's update.
        string asked = $"{task.TrainedFrom} {task.TrainedFor} {task.RunSeed} {_setting.Model} {_setting.Round}";
        int slot = _setting.Layout is null ? 0 : _setting.GetRoundingSlot(client.Slot);
        var input = new TaggedInput(
            asked, task.Local, order.Update.Note.Body, order.Update.Note.Region?.Weight ?? order.Weight, order.Metrics,
            _setting.MetricSlots, _setting.Encoding, _setting.Layout?.ToBytes(), slot);
        byte[] tag = HMACSHA256.HashData(key, JsonSerializer.SerializeToUtf8Bytes(input, TagJson.Default.TaggedInput));
        return [.. tag, .. signer.Sign(client.BindTag(client.Slot, tag))];
    }

    /// <summary>Returns the sum over these survivors, or null unless each has signed its tag for this attempt.</summary>
    public OpenedSum? Identify(SurvivorList list)
    {
        if (!IsRepeatable || list.Tags is not { } tags || tags.Count != list.Survivors.Count)
        {
            return null;
        }

        (int Slot, byte[] Tag)[] inputs = [.. list.Survivors.Zip(tags)];
        if (!inputs.All(input => IsSigned(input.Slot, input.Tag)))
        {
            return null;
        }

        byte[] text = [.. inputs.OrderBy(input => Sites[input.Slot].Value)
            .SelectMany(input => CohortContext.Bytes(Sites[input.Slot].Value).Concat(input.Tag[..TagLength]))];
        return new OpenedSum(
            Sha256Digest.Of(text), _setting.Model, _setting.Round, _setting.Encoding, _setting.Layout,
            [.. list.Survivors.Select(slot => new OpenedSum.Member(Sites[slot], _setting.GetRoundingSlot(slot)))]);
    }

    private bool IsSigned(int slot, byte[] signed) => signed.Length > TagLength && Sites.ContainsKey(slot)
        && verifier.Verify(slot, client.BindTag(slot, signed.AsSpan(0, TagLength)), signed.AsSpan(TagLength));
}

/// <summary>Everything that determines the vector which a site masks.</summary>
internal sealed record TaggedInput(
    string Task, LocalTraining Local, Sha256Digest Update, long Weight, IReadOnlyList<NamedMetric>? Metrics, int MetricSlots,
    RingEncoding Encoding, byte[]? Layout, int RoundingSlot);

// Defaults are omitted, so that a release with a new optional setting keeps the tags.
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals, Converters = [typeof(RecordConverters.OfDigest)])]
[JsonSerializable(typeof(TaggedInput))]
internal sealed partial class TagJson : JsonSerializerContext;
