using System.Numerics.Tensors;

namespace FedActors.Core.Compression;

/// <summary>
/// Compresses an update at a site: replaces its values with those that the server will decode, and saves the compression error.
/// </summary>
internal static class UpdateCompressor
{
    /// <summary>The name under which a site stores its accumulated compression error.</summary>
    public const string Residual = "residual";

    /// <summary>Compresses an update.</summary>
    /// <param name="update">
    /// float32[d]. It is overwritten with the values that the server will decode, whose norm is within the task's clip bound.
    /// </param>
    /// <param name="memory">
    /// Holds the residual for error feedback. The new residual takes effect once the aggregator has counted this update.
    /// </param>
    /// <param name="coded">The encoded update; null if the update is sent as plain floating-point values.</param>
    /// <returns>The reason why compression failed, or null on success.</returns>
    public static string? Apply(TrainingTask task, UpdateParts parts, Span<float> update, ICentreMemory memory, out CodedUpdate? coded)
    {
        coded = null;
        UpdateCompression compression = task.Local.Compression;
        if (compression.IsNone)
        {
            return null;
        }

        float[]? whole = compression.ErrorFeedback ? AddResidual(memory.Find(Residual, task.Round), update[..parts.Values]) : null;
        if (!compression.IsPlain)
        {
            ulong seed = new SeededRandom(task.RunSeed, task.Round.Value, task.Client.Value, RandomPurpose.Transform).NextUInt64();
            coded = UpdateEncoder.Encode(new CodePlan(compression, parts), update, seed);
        }

        try
        {
            Settle(compression, coded, task.Local.ClipNorm, update, update[..parts.Values]);
        }
        catch (SafetensorsException flaw)
        {
            return $"the update cannot be compressed: {flaw.ShortMessage}";
        }

        if (whole is not null)
        {
            TensorPrimitives.Subtract(whole, update[..parts.Values], whole);
            memory.Save(Residual, task.Round, whole, isProvisional: true);
        }

        return null;
    }

    /// <summary>Adds the residual of earlier updates to this one, and returns a copy of the result.</summary>
    private static float[] AddResidual(float[]? residual, Span<float> values)
    {
        if (residual?.Length == values.Length)
        {
            // A residual of a different length belongs to a different model, so it is added only if the lengths match.
            TensorPrimitives.Add(values, residual, values);
        }

        return values.ToArray();
    }

    /// <summary>
    /// Replaces the update with the values that the server will decode. If rounding has pushed the norm above the clip bound,
    /// the update is scaled down slightly.
    /// </summary>
    private static void Settle(UpdateCompression compression, CodedUpdate? coded, double? clipNorm, Span<float> update, Span<float> values)
    {
        for (double room = 4 * compression.Values.RoundingError(); ; room *= 2)
        {
            if (coded is null)
            {
                SafetensorsFloats.Round(values, compression.Values.Dtype());
            }
            else
            {
                coded.Open().Read(0, update);
            }

            double norm = clipNorm is null ? 0 : Math.Sqrt(Reductions.NormSquared(values));
            if (!(norm > clipNorm))
            {
                return;
            }

            float factor = (float)(clipNorm.Value / norm * Math.Max(0, 1 - room));
            if (coded is null)
            {
                TensorPrimitives.Multiply(values, factor, values);
            }
            else
            {
                coded.Scale(factor);
            }
        }
    }
}
