using System.Diagnostics;
using FedActors.Core.Edges;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Keys;
using FedActors.Security.Masks;

namespace FedActors.Bench.SecureAggregation;

/// <summary>
/// A server that is ready to unmask. To keep the setup for 1,000 nodes and a million parameters short, the updates contain only
/// the masks that do not cancel in the sum: the self masks and the masks shared with dropouts. The server's work is unchanged.
/// </summary>
internal sealed class ServerRound
{
    private const float Value = 0.25f;

    private ServerRound(SecAggServer server) => Server = server;

    public SecAggServer Server { get; }

    /// <summary>The time that the server spent handling all messages, excluding the nodes' work.</summary>
    public double TakingSeconds { get; private set; }

    public double FoldingSeconds { get; private set; }

    /// <summary>The number of key stream bytes that the server must generate.</summary>
    public double StreamBytes { get; private set; }

    public double Agreements { get; private set; }

    public static ServerRound Prepare(SecAggSetting setting, BenchSites sites)
    {
        var fleet = new SecAggFleet(setting, sites, eachReadsKeys: false);
        bool[] isDropped = [.. Enumerable.Range(0, setting.CohortMax).Select(slot => slot % 10 == 3)];
        fleet.ExchangeShares();
        var round = new ServerRound(fleet.Server);
        round.AddBodies(fleet, setting, isDropped);
        fleet.Reveal(isDropped);
        round.TakingSeconds = fleet.ServerTime.TotalSeconds;
        return round;
    }

    public void RequireRight(SecAggSum sum)
    {
        var mean = new double[1000];
        sum.MeanInto(mean, sum.Dimension - mean.Length, sum.TotalWeight);
        if (mean.Any(value => Math.Abs(value - Value) > 1e-4))
        {
            throw new InvalidOperationException($"The first value of the mean is {mean[0]}; expected {Value}.");
        }
    }

    private void AddBodies(SecAggFleet fleet, SecAggSetting setting, bool[] isDropped)
    {
        var context = new CohortContext(setting.Digest(), CohortContext.CohortOf(setting.Digest(), fleet.Keys.Advertised));
        CohortGraph graph = CohortGraph.Build([.. Enumerable.Range(0, setting.CohortMax)], setting.Degree, context.Cohort);
        var update = new float[setting.Dimension];
        Array.Fill(update, Value);
        var body = new byte[setting.BodyLength];
        using var scratch = new MaskScratch();
        for (int slot = 0; slot < setting.CohortMax; slot++)
        {
            if (isDropped[slot])
            {
                continue;
            }

            fleet.AcceptShares(slot);
            setting.Encoding.Encode(update, 1, body);
            (AgreementKey maskKey, byte[] self) = SecretsOf(slot);
            Apply(body, context.Key(self, KeyPurpose.SelfMask, slot, slot), isSubtracted: false);
            foreach (int lost in graph.NeighboursOf(slot).Where(neighbour => isDropped[neighbour]))
            {
                Apply(body, context.PairKey(maskKey.Agree(fleet.Keys.Advertised[lost].MaskKey), slot, lost), isSubtracted: slot > lost);
                Agreements++;
            }

            maskKey.Dispose();
            IUpdateSource sent = SecAggFleet.BodyOf(body);
            long begin = Stopwatch.GetTimestamp();
            fleet.Server.Fold(slot, sent);
            FoldingSeconds += Stopwatch.GetElapsedTime(begin).TotalSeconds;
        }

        void Apply(byte[] bytes, byte[] key, bool isSubtracted)
        {
            using var stream = new MaskStream(key, scratch);
            stream.Apply(bytes, 0, setting.Encoding.RingBits, isSubtracted);
            StreamBytes += bytes.Length;
        }
    }

    /// <summary>
    /// Regenerates a node's secrets in the order in which the node draws them: two keys, then the self-mask secret.
    /// </summary>
    private static (AgreementKey MaskKey, byte[] Self) SecretsOf(int slot)
    {
        var randomness = new RepeatableSecrets(slot);
        AgreementKey.Generate(randomness).Dispose();
        AgreementKey maskKey = AgreementKey.Generate(randomness);
        var self = new byte[SecretSharing.SecretLength];
        randomness.Fill(self);
        return (maskKey, self);
    }
}
