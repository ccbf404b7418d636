using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class CompressionSettings
{
    private static readonly SettingSection<UpdateCompression> Update = new SettingSection<UpdateCompression>()
        .Set("values", OneOf<ValueCode>(), o => o.Values,
            "The encoding of update values. float32: uncompressed. float16, bfloat16: half the size, rarely with any loss of "
            + "accuracy. int8, int4: a quarter or an eighth of the size, with unbiased stochastic rounding to multiples of a "
            + "per-block scale. sign: one bit per value, 1/32 of the size; it needs compression.rotation or "
            + "compression.error-feedback.")
            .CountsAlways()
        .Set("top-k", Number(above: 0, max: 1), o => o.TopShare,
            "The fraction of an update's values to send, in (0, 1], chosen by largest magnitude. Each value needs four extra "
            + "bytes for its index. 1 sends all values.")
            .CountsAlways()
        .Set("rotation", Flag, o => o.Rotation,
            "Applies a random rotation to each block of values before it is encoded as int8, int4 or sign, so that an outlier "
            + "does not dominate the block's scale. This reduces the compression error but takes more time. With values = sign "
            + "the method is known as DRIVE, and with values = int4 as EDEN.")
            .CountsAlways()
        // Enable error feedback by default for biased compression, which systematically drops part of every update and would
        // not converge otherwise.
        .Then((_, o) => o with { ErrorFeedback = o.TopShare < 1 || (o.Values == ValueCode.Sign && !o.Rotation) })
        .Set("error-feedback", Flag, o => o.ErrorFeedback,
            "Whether a site adds the compression error of each update to its next update. This needs memory and disk space for "
            + "one more copy of the model. null enables error feedback only if training needs it to converge: if top-k is "
            + "below 1, or if values = sign and rotation = false.", usual: "null")
            .CountsAlways()
            .In(When("compression.values other than float32, or top-k below 1", o => o.Run.Local.Compression is not { Values: ValueCode.Float32, TopShare: 1 }))
        .Set("block", Whole(UpdateCompression.BlockMin, UpdateCompression.BlockMax).Unless(v => int.IsPow2(v) ? null :
            $"found {v}; expected a power of two, for example block = 256."),
            o => o.BlockSize,
                "The number of values that share one scale factor: a power of two from 32 to 2048. Smaller blocks are more "
                + "accurate, but each block adds 32 bits to the update.")
            .CountsAlways()
            .In(When("compression.values", o => o.Run.Local.Compression.Values, ValueCode.Int8, ValueCode.Int4, ValueCode.Sign))
        .Then((section, o) => o.Flaw() is { } flaw
            ? throw section.Error(o.TopShare < 1 ? "top-k" : "values", $"{flaw}.")
            : o.Values < ValueCode.Int8 ? o with { BlockSize = UpdateCompression.None.BlockSize } : o);

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .Set("automatic", Flag, o => o.AutomaticCompression, (o, v) => o with { AutomaticCompression = v },
            "Whether each round chooses 32, 8 or 4 bits a value for both directions, from the model's size and the slowest "
            + "measured link. Masked updates have a width of their own. null means true, except in a file with other "
            + "compression settings or with generated or published data. See docs/reference/slow-links.md.", usual: "null")
            .OmittedIfUsual()
            .In(When("training in rounds, without privacy.mechanism or other compression settings",
                o => o is TrainingOptions { Run.AllowsAutomaticCompression: true }))
        .With(Update, o => o.Local.Compression, (o, v) => o with { Local = o.Local with { Compression = v } })
        .Set("download", OneOf<DownloadKind>(),
            o => o.Download.Values switch { ValueCode.Int8 => DownloadKind.Int8, ValueCode.Int4 => DownloadKind.Int4, _ => DownloadKind.Whole },
            (o, v) => o with { Download = v switch { DownloadKind.Int8 => ModelStep.Int8, DownloadKind.Int4 => ModelStep.Int4, _ => UpdateCompression.None } },
            "How nodes download each new model. whole: in full. int8, int4: the aggregator quantises the change from the "
            + "previous model, and nodes that have that model download only the change, which is a quarter or an eighth of the "
            + "size. This helps if the same sites take part in every round. The aggregator needs memory for two more copies of "
            + "the model while a round closes.")
            .CountsAlways();

    /// <summary>
    /// Whether the section is part of the run identity. For compatibility, compression that only rounds to float16 appears in
    /// the identity as <c>training.update-precision</c> instead.
    /// </summary>
    public static bool Counts(RunOptions run) => run.CompressesAutomatically || !run.Download.IsPlain
        || !(run.Local.Compression == UpdateCompression.None || IsRounded(run.Local.Compression));

    /// <summary>Whether the compression only rounds values to float16.</summary>
    public static bool IsRounded(UpdateCompression compression) => compression == UpdateCompression.None with { Values = ValueCode.Float16 };
}

/// <summary>The format in which a node downloads a model if it already has the previous round's model.</summary>
internal enum DownloadKind { Whole, Int8, Int4 }
