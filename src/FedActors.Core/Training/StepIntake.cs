using System.Security.Cryptography;

namespace FedActors.Core.Training;

/// <summary>Reconstructs and hashes a model while the files of the steps from an earlier one are still arriving.</summary>
/// <param name="files">The buffer that receives the files, one after another.</param>
internal sealed class StepIntake(byte[] files, ModelVector before)
{
    private const int HeadBytesMax = 1 << 10;

    /// <summary>The result, whose digest the caller must verify; null if a file is not a step of this model.</summary>
    public (ModelVector Model, Sha256Digest Digest)? Result { get; private set; }

    /// <summary>Does the work. Each item is the number of bytes that must have arrived before the enumeration goes on.</summary>
    public IEnumerable<long> Apply()
    {
        CodePlan[] plans = ModelStep.PlansFor(before.Shape);
        SafetensorsWriter.Layout order = SafetensorsWriter.LayoutOf(before.Shape, metadata: null);
        var unhashed = new Queue<TensorShape>(order.Tensors);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(order.Head);
        for (int start = 0, end; start < files.Length; start = end)
        {
            yield return Math.Min(files.Length, (long)start + HeadBytesMax);
            if (plans.Select(each => Match(start, each)).FirstOrDefault(found => found is not null) is not var (plan, layout))
            {
                yield break;
            }

            // The codes are the file's last tensor. Any other order can only give a wrong digest.
            long codes = start + layout.PlaceOf(CodePlan.CodesTensor), bits = LevelCode.Of(plan.Compression).Bits;
            end = (int)(start + layout.DataOffset + plan.Bytes);
            yield return codes;
            if (Open(start, layout) is not { } step)
            {
                yield break;
            }

            var next = new ModelVector(before.Shape, LargeVectors.AllocateUninitialized(before.Dimension));
            for (int from = 0, to; from < next.Dimension; from = to)
            {
                to = from + Math.Min(UpdateEncoder.PieceValues, next.Dimension - from);
                yield return Math.Min(end, codes + (((long)from + UpdateEncoder.PieceValues) * bits / 8));
                ModelStep.Add(step, before, next, from, to);
                while (end == files.Length && unhashed.TryPeek(out TensorShape? tensor) && tensor.Offset + tensor.Length <= to)
                {
                    LargeVectors.Write(next[unhashed.Dequeue()], hash.AppendData);
                }
            }

            before = next;
        }

        Result = unhashed.Count == 0 ? (before, new Sha256Digest(hash.GetHashAndReset())) : null;
    }

    private (CodePlan, CodedLayout)? Match(int start, CodePlan plan)
    {
        try
        {
            ReadOnlySpan<byte> rest = files.AsSpan(start);
            int head = UpdateLayout.HeadLength(rest[..Math.Min(rest.Length, sizeof(ulong))], rest.Length);
            return head > HeadBytesMax ? null
                : (plan, CodedLayout.Read(rest[..head], Math.Min(rest.Length, head + plan.Bytes), plan));
        }
        catch (SafetensorsException)
        {
            return null;
        }
    }

    private IUpdateSource? Open(int start, CodedLayout layout)
    {
        try
        {
            return layout.Open((at, destination) => files.AsSpan(start + (int)at, destination.Length).CopyTo(destination));
        }
        catch (SafetensorsException)
        {
            return null;
        }
    }
}
