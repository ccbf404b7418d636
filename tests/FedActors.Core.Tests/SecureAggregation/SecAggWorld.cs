using System.Runtime.InteropServices;
using FedActors.Core.Aggregation;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Security.Masks;
using FedActors.Security.Paillier;

namespace FedActors.Core.Tests.SecureAggregation;

/// <summary>
/// Takes a server and its clients through the stages of a masked or encrypted round. Clients can drop out before any stage.
/// Records every message that the server sees.
/// </summary>
internal sealed class SecAggWorld
{
    private readonly Dictionary<SecAggStage, HashSet<int>> _lost = [];

    public SecAggWorld(SecAggSetting setting, int seed = 1)
    {
        Setting = setting;
        Server = setting.IsMasked ? new SecAggServer(setting, SiteKeys.Instance) : new PaillierServer(setting, SiteKeys.Instance);
        for (int slot = 0; slot < setting.CohortMax; slot++)
        {
            Clients[slot] = setting.IsMasked ? Client(setting, slot, seed) : EncryptingClient(setting, slot, seed);
            var random = new SeededBytes(seed, 1000 + slot);
            Updates[slot] = [.. Enumerable.Range(0, setting.Dimension).Select(_ => (float)(((double)(ulong)random.NextElement() / ulong.MaxValue * 2) - 1))];
            Weights[slot] = 1 + (slot % setting.Encoding.WeightMax);
        }
    }

    public SecAggSetting Setting { get; }

    public CohortServer Server { get; }

    public SortedDictionary<int, CohortClient> Clients { get; } = [];

    public SortedDictionary<int, float[]> Updates { get; } = [];

    public SortedDictionary<int, long> Weights { get; } = [];

    public NeighbourKeys? Keys { get; private set; }

    public SurvivorList? Survivors { get; private set; }

    /// <summary>
    /// Everything that the server sees apart from the keys: encrypted shares, masked updates and revealed shares.
    /// </summary>
    public SortedDictionary<int, SealedShares> Sealed { get; } = [];

    public SortedDictionary<int, byte[]> Bodies { get; } = [];

    public SortedDictionary<int, RevealedShares> Revealed { get; } = [];

    public static SecAggSetting NewSetting(
        int cohort, int degree, int threshold, int dimension = 33, int ringBits = 32, int survivorsMin = 0, int colluders = 0, int round = 3) => new()
        {
            RunId = "test",
            Round = new RoundNumber(round),
            Attempt = 1,
            Model = Sha256Digest.Of("model"u8),
            Dimension = dimension,
            Encoding = RingEncoding.For(ringBits, 1, 7, cohort),
            CohortMax = cohort,
            Degree = degree,
            Threshold = threshold,
            SurvivorsMin = survivorsMin == 0 ? Math.Max(3, colluders + 2) : survivorsMin,
            ColludersMax = colluders,
        };

    public static SecAggClient Client(SecAggSetting setting, int slot, int seed = 1) =>
        new(setting, slot, new SeededBytes(seed, slot), SiteKeys.Instance.SignerOf(slot), SiteKeys.Instance);

    /// <summary>Makes the given clients stop responding from the given stage on.</summary>
    public SecAggWorld Lose(SecAggStage stage, params int[] slots)
    {
        _lost[stage] = [.. slots];
        return this;
    }

    /// <summary>Returns the rule that refused the step, or null if the step succeeded.</summary>
    public static SecAggRule? RuleOf(Action step)
    {
        try
        {
            step();
            return null;
        }
        catch (SecAggException refused)
        {
            return refused.Rule;
        }
    }

    /// <summary>Runs a whole round and returns the sum, or throws the refusal that ends the round.</summary>
    public SecAggSum Run(IRangeRunner? runner = null)
    {
        RunTo(SecAggStage.Revealing);
        Reveal();
        return Server.Unmask(runner ?? InlineRangeRunner.Instance);
    }

    /// <summary>Runs the round up to the start of the given stage.</summary>
    public void RunTo(SecAggStage stage)
    {
        while (Server.Stage < stage)
        {
            switch (Server.Stage)
            {
                case SecAggStage.Advertising: Advertise(); break;
                case SecAggStage.Sharing: Share(); break;
                case SecAggStage.Masking: Hide(); break;
                default: Sign(); break;
            }
        }
    }

    /// <summary>Returns a client's encoded update and weight before masking.</summary>
    public byte[] Ring(int slot)
    {
        var ring = new byte[Setting.RingLength];
        Setting.Encoding.Encode(Updates[slot], Weights[slot], ring);
        return ring;
    }

    /// <summary>Returns the expected sum, in units of the ring.</summary>
    public long[] Expected(IReadOnlyList<int> survivors)
    {
        var expected = new long[Setting.Dimension];
        var values = new long[Setting.Dimension];
        foreach (int slot in survivors)
        {
            Setting.Encoding.Read(Ring(slot).AsSpan(0, Setting.Dimension * Setting.Encoding.ElementLength), values);
            for (int i = 0; i < expected.Length; i++)
            {
                expected[i] += values[i];
            }
        }

        return expected;
    }

    public void Reveal()
    {
        foreach (CohortClient client in Living(SecAggStage.Revealing))
        {
            if (Server.RequestFor(client.Slot) is { } request)
            {
                Revealed[client.Slot] = client.Reveal(request);
                Server.Take(Revealed[client.Slot]);
            }
        }
    }

    private void Advertise()
    {
        foreach (CohortClient client in Living(SecAggStage.Advertising))
        {
            Server.Take(client.Advertise());
        }

        Keys = Server.CloseAdvertising();
    }

    private void Share()
    {
        foreach (CohortClient client in Living(SecAggStage.Sharing))
        {
            Sealed[client.Slot] = client.Share(Keys!);
            Server.Take(Sealed[client.Slot]);
        }

        Server.CloseSharing();
    }

    private void Hide()
    {
        foreach (CohortClient client in Living(SecAggStage.Masking))
        {
            byte[] ring = Ring(client.Slot), body = Setting.IsMasked ? ring : new byte[Setting.BodyLength];
            try
            {
                client.Hide(Server.InboxOf(client.Slot)!, ring, body);
            }
            catch (SecAggException refused) when (refused.Rule == SecAggRule.TooFew)
            {
                // A client with too few remaining neighbours drops out, as it would over a network.
                continue;
            }

            Server.Fold(client.Slot, body);
            Bodies[client.Slot] = body;
        }

        Survivors = Server.CloseBodies();
    }

    private void Sign()
    {
        foreach (CohortClient client in Living(SecAggStage.Signing).Where(client => Survivors!.Survivors.Contains(client.Slot)))
        {
            Server.Take(client.Sign(Survivors!));
        }

        Server.CloseSigning();
    }

    private static PaillierClient EncryptingClient(SecAggSetting setting, int slot, int seed) =>
        new(setting, slot, new SeededBytes(seed, slot), SiteKeys.Instance.SignerOf(slot), SiteKeys.Instance, () => SiteKeys.SumKeyOf(slot));

    private IEnumerable<CohortClient> Living(SecAggStage stage) => Clients.Values.Where(client =>
        !_lost.Any(lost => lost.Key <= stage && lost.Value.Contains(client.Slot)));
}

/// <summary>Adds a client's masked update from a byte array.</summary>
internal static class ByteBodies
{
    public static void Fold(this CohortServer server, int slot, byte[] body) =>
        server.Fold(slot, new UpdateVector(MemoryMarshal.Cast<byte, float>(body).ToArray()));
}
