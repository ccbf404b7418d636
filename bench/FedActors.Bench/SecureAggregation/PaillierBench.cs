using System.Numerics;
using FedActors.Bench.Harness;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Masks;
using FedActors.Security.Paillier;

namespace FedActors.Bench.SecureAggregation;

/// <summary>
/// Compares a Paillier-encrypted round of a small model with the library's modular exponentiations without precomputed tables.
/// </summary>
internal static class PaillierBench
{
    private const int Bits = 2048, Values = 1000, Cohort = 10, Holders = 4;

    /// <summary>Measures ten nodes, four of which hold keys, with 1,000 parameters.</summary>
    public static void Run(BenchReport report)
    {
        SecAggSetting setting = SecAggFleet.NewSetting(Cohort, Holders, threshold: 2, Values, colluders: 1) with
        {
            KeyBits = Bits, Encoding = new RingEncoding(64, 1, 100, 40),
        };
        var keys = new Dictionary<int, PaillierKey>();
        double draw = Seconds(() => setting.Holders.ToList().ForEach(slot => keys[slot] = PaillierKey.Generate(Bits, new RepeatableSecrets(100 + slot))));
        var sites = new BenchSites(Cohort);
        var server = new PaillierServer(setting, sites);
        PaillierClient[] clients = [.. Enumerable.Range(0, Cohort).Select(slot =>
            new PaillierClient(setting, slot, new RepeatableSecrets(slot), sites.SignerOf(slot), sites, () => keys[slot]))];
        NeighbourKeys all = Meet(server, clients);
        var ring = new byte[setting.RingLength];
        setting.Encoding.Encode([.. Enumerable.Repeat(0.25f, Values)], 1, ring);
        byte[][] bodies = [.. clients.Select(_ => new byte[setting.BodyLength])];
        double encrypt = Seconds(() => Array.ForEach(clients, client => client.Hide(server.InboxOf(client.Slot)!, ring, bodies[client.Slot])));
        double add = Seconds(() => Array.ForEach(clients, client => server.Fold(client.Slot, SecAggFleet.BodyOf(bodies[client.Slot]))));
        double open = Seconds(() => Open(server, clients));
        SecAggSum sum = server.Unmask(Core.Vectors.InlineRangeRunner.Instance);
        var mean = new double[Values];
        sum.MeanInto(mean, 0, sum.TotalWeight);
        if (mean.Any(value => value != 0.25))
        {
            throw new InvalidOperationException($"The first value of the mean is {mean[0]}; expected 0.25.");
        }

        BigInteger modulus = all.Advertised.First(one => one.SumKey is not null).SumKey!.Modulus, square = modulus * modulus;
        double power = Seconds(() => BigInteger.ModPow(modulus / 3, modulus, square));
        int ciphers = setting.Packing.CiphersFor(setting.Elements) * Holders;
        report.Ours($"Paillier {Bits}: a key pair", draw / Holders, "s of one core");
        report.Ours($"Paillier {Bits}: encrypting {Values:N0} parameters for {Holders} holders", encrypt / Cohort, "s of one core",
            note: $"{ciphers} ciphertexts, {setting.BodyLength / (double)Values:0} bytes per parameter, including tables");
        report.Limit("the same number of modular exponentiations with BigInteger", power * ciphers, "s of one core");
        report.Ours($"Paillier {Bits}: adding one node's update", add / Cohort, "s of one core");
        report.Ours($"Paillier {Bits}: decrypting a holder's share of the sum", open / Holders, "s of one core");
    }

    private static NeighbourKeys Meet(PaillierServer server, PaillierClient[] clients)
    {
        Array.ForEach(clients, client => server.Take(client.Advertise()));
        NeighbourKeys keys = server.CloseAdvertising();
        foreach (PaillierClient client in clients)
        {
            server.Take(client.Share(keys));
        }

        server.CloseSharing();
        return keys;
    }

    private static void Open(PaillierServer server, PaillierClient[] clients)
    {
        SurvivorList list = server.CloseBodies();
        foreach (PaillierClient client in clients)
        {
            server.Take(client.Sign(list));
        }

        server.CloseSigning();
        foreach (PaillierClient client in clients.Where(client => server.RequestFor(client.Slot) is not null))
        {
            server.Take(client.Reveal(server.RequestFor(client.Slot)!));
        }
    }

    private static double Seconds(Action call)
    {
        TimeSpan begin = Environment.CpuUsage.TotalTime;
        call();
        return (Environment.CpuUsage.TotalTime - begin).TotalSeconds;
    }
}
