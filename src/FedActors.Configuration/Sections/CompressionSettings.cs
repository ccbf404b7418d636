using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class CompressionSettings
{
    private static readonly SettingSection<UpdateCompression> Update = new SettingSection<UpdateCompression>()
        .Set("values", OneOf<ValueCode>(), o => o.Values,
            "float32; float16 or bfloat16 (half the bytes, accuracy rarely notices); int8 or int4 (a quarter, an eighth: rounded at random to multiples of a "
            + "block's scale, right on average); sign (1/32; alone it needs error feedback).").CountsAlways()
        .Set("top-k", Number(above: 0, max: 1), o => o.TopShare,
            "Only this share of an update's values travels, the greatest in size, in (0, 1]; each takes four bytes more for its place. 1 sends all.").CountsAlways()
        .Set("rotation", Flag, o => o.Rotation,
            "Turns each block at random before its values become int8, int4 or sign, so that no single value spoils the scale of the others: less is lost, for some "
            + "more time. With sign this is DRIVE, with int4 EDEN.").CountsAlways()
        // What leaves out most of an update, always the same part of it, learns only with what it left out added later.
        .Then((_, o) => o with { ErrorFeedback = o.TopShare < 1 || (o.Values == ValueCode.Sign && !o.Rotation) })
        .Set("error-feedback", Flag, o => o.ErrorFeedback,
            "Whether a centre adds what an update lost to its next one; costs it memory and disk for one more model. null: where learning needs it, which is with "
            + "top-k below 1 and with sign unless rotated.", usual: "null").CountsAlways()
            .In(When("compression.values other than float32, or top-k below 1", o => o.Run.Local.Compression is not { Values: ValueCode.Float32, TopShare: 1 }))
        .Set("block", Whole(UpdateCompression.BlockMin, UpdateCompression.BlockMax).Unless(v => int.IsPow2(v) ? null : $"found {v}; wanted is a power of two, for example block = 256."),
            o => o.BlockSize, "So many values share a scale, a power of two from 32 to 2048: fewer lose less, for 32 bits each time.").CountsAlways()
            .In(When("compression.values", o => o.Run.Local.Compression.Values, ValueCode.Int8, ValueCode.Int4, ValueCode.Sign))
        .Then((section, o) => o.Flaw() is { } flaw
            ? throw section.Error(o.TopShare < 1 ? "top-k" : "values", $"{flaw}.")
            : o.Values < ValueCode.Int8 ? o with { BlockSize = UpdateCompression.None.BlockSize } : o);

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .With(Update, o => o.Local.Compression, (o, v) => o with { Local = o.Local with { Compression = v } })
        .Set("download", OneOf<DownloadKind>(),
            o => o.Download.Values switch { ValueCode.Int8 => DownloadKind.Int8, ValueCode.Int4 => DownloadKind.Int4, _ => DownloadKind.Whole },
            (o, v) => o with { Download = v switch { DownloadKind.Int8 => ModelStep.Int8, DownloadKind.Int4 => ModelStep.Int4, _ => UpdateCompression.None } },

            "whole; int8 or int4: the server rounds the step of each round, and nodes that have the model before fetch only that, a quarter or an eighth of a "
            + "model. Helps where the same centres take part in every round; costs the aggregator memory for two more models while a round closes.").CountsAlways();

    /// <summary>Whether the section is in a run's identity. It once was a setting of training, which still stands there for updates that are only rounded.</summary>
    public static bool Counts(RunOptions run) => !run.Download.IsPlain || !(run.Local.Compression == UpdateCompression.None || IsRounded(run.Local.Compression));

    /// <summary>Whether all that is done is to round values to half their bytes.</summary>
    public static bool IsRounded(UpdateCompression compression) => compression == UpdateCompression.None with { Values = ValueCode.Float16 };
}

/// <summary>What a node fetches that has the model of the round before.</summary>
internal enum DownloadKind { Whole, Int8, Int4 }
