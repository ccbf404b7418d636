using System.Diagnostics;
using System.Runtime.InteropServices;
using FedActors.Core.Aggregation;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Security.Masks;

namespace FedActors.Bench.SecureAggregation;

/// <summary>
/// All parties of one round in one process. Every message is created, validated and processed as in a real round.
/// </summary>
internal sealed class SecAggFleet(SecAggSetting setting, BenchSites sites, bool eachReadsKeys)
{
    private readonly SecAggClient[] _clients = [.. Enumerable.Range(0, setting.CohortMax)
        .Select(slot => new SecAggClient(setting, slot, new RepeatableSecrets(slot), sites.SignerOf(slot), sites))];

    public SecAggServer Server { get; } = new(setting, sites);

    public NeighbourKeys Keys { get; private set; } = null!;

    /// <summary>The time spent in the server's methods, excluding the addition of masked updates and unmasking.</summary>
    public TimeSpan ServerTime { get; private set; }

    /// <summary>The bytes that one node uploads: keys, encrypted shares, masked update, signature and revealed shares.</summary>
    public long UploadBytes { get; private set; }

    public static SecAggSetting NewSetting(int cohort, int degree, int threshold, int dimension, int colluders = 0) => new()
    {
        RunId = "bench",
        Round = new RoundNumber(1),
        Attempt = 1,
        Model = Sha256Digest.Of("model"u8),
        Dimension = dimension,
        Encoding = RingEncoding.For(32, 1, 100, cohort),
        CohortMax = cohort,
        Degree = degree,
        Threshold = threshold,
        SurvivorsMin = Math.Max(threshold, colluders + 1) + 1,
        ColludersMax = colluders,
    };

    /// <summary>Runs stages 0 and 1.</summary>
    public void ExchangeShares()
    {
        foreach (SecAggClient client in _clients)
        {
            KeyAdvertisement own = client.Advertise();
            Served(() => Server.Take(own));
        }

        NeighbourKeys keys = Keys = Served(Server.CloseAdvertising);
        foreach (SecAggClient client in _clients)
        {
            SealedShares shares = client.Share(eachReadsKeys ? Copy(keys) : keys);
            Served(() => Server.Take(shares));
            UploadBytes = (2 * AgreementPoint.Length) + 64 + (shares.Shares.Count * SealedShare.Length) + 32;
        }

        Served(Server.CloseSharing);
    }

    /// <summary>Runs stage 2, in which each node computes its masks.</summary>
    public void SendBodies(float[] update, bool[] isDropped)
    {
        var body = new byte[setting.BodyLength];
        for (int slot = 0; slot < _clients.Length; slot++)
        {
            if (!isDropped[slot])
            {
                setting.Encoding.Encode(update, 1, body);
                _clients[slot].Hide(Server.InboxOf(slot)!, body, body);
                Server.Fold(slot, BodyOf(body));
            }
        }

        UploadBytes += setting.BodyLength;
    }

    /// <summary>Converts a masked update to the form in which the server holds it.</summary>
    public static UpdateVector BodyOf(byte[] body) => new(MemoryMarshal.Cast<byte, float>(body).ToArray());

    /// <summary>Runs the share handling of stage 2. The caller creates the masked update.</summary>
    public void AcceptShares(int slot) => _clients[slot].AcceptShares(Served(() => Server.InboxOf(slot))!);

    /// <summary>Runs stages 3 and 4, excluding the unmasking.</summary>
    public void Reveal(bool[] isDropped)
    {
        SurvivorList list = Served(Server.CloseBodies);
        SecAggClient[] survivors = [.. _clients.Where(client => !isDropped[client.Slot])];
        foreach (SecAggClient client in survivors)
        {
            SurvivorSignature signature = client.Sign(list);
            Served(() => Server.Take(signature));
        }

        Served(Server.CloseSigning);
        foreach (SecAggClient client in survivors)
        {
            RevealedShares shares = client.Reveal(Served(() => Server.RequestFor(client.Slot))!);
            Served(() => Server.Take(shares));
            UploadBytes += client.Slot == survivors[0].Slot ? 64 + ((shares.Alive.Count + shares.Dropped.Count) * (SecretShare.Length + 4)) : 0;
        }
    }

    public SecAggSum Unmask(IRangeRunner? runner = null) => Server.Unmask(runner ?? InlineRangeRunner.Instance);

    private void Served(Action call) => Served(() =>
    {
        call();
        return true;
    });

    private T Served<T>(Func<T> call)
    {
        long begin = Stopwatch.GetTimestamp();
        T result = call();
        ServerTime += Stopwatch.GetElapsedTime(begin);
        return result;
    }

    /// <summary>
    /// Copies the keys as if they came from the network, so that each node parses, validates and imports them itself.
    /// </summary>
    private static NeighbourKeys Copy(NeighbourKeys keys) => keys with
    {
        Advertised = [.. keys.Advertised.Select(one => one with
        {
            ShareKey = AgreementPoint.Read(one.ShareKey.Bytes)!,
            MaskKey = AgreementPoint.Read(one.MaskKey.Bytes)!,
        })],
    };
}
