using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Hosting;
using FedActors.Network.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RowsByHospital;

/// <summary>
/// Runs a whole federation in one process: creates kits and synthetic patients, then starts one host for each member.
/// </summary>
internal static class Trial
{
    private const int RoundsMin = 20;

    private static readonly string[] Hospitals = ["anna", "ben", "carla"];

    public static async Task RunAsync(string directory)
    {
        // Show only warnings and the output of the sample's own actors.
        Environment.SetEnvironmentVariable("Logging__LogLevel__Default", "Warning");
        Environment.SetEnvironmentVariable("Logging__LogLevel__RowsByHospital", "Information");
        int port = FreePort();
        string address = $"https://localhost:{port}";
        File.WriteAllText(Path.Combine(directory, "run.conf"), $$"""
            name = hospitals
            run { rounds = 1000000, cohort = {{Hospitals.Length}}, members-min = {{Hospitals.Length}} }
            """);
        var authority = CertificateAuthority.Init(Path.Combine(directory, "ca"), "hospitals", TimeSpan.FromDays(30));
        string Kit(PeerRole role, string name, string settings)
        {
            string kit = Path.Combine(directory, "kits", name);
            IssuedKit issued = authority.Issue(new IssueOrder { Role = role, Name = name, Hosts = role == PeerRole.Seed ? ["localhost"] : [] });
            KitDirectory.Create(kit, issued, new KitSettings { Seeds = [address], Listen = $"127.0.0.1:{port}", Advertise = address, RunFile = Path.Combine(directory, "run.conf") });
            File.AppendAllText(Path.Combine(kit, $"{(role == PeerRole.Seed ? "seed" : "node")}.conf"), settings);
            return kit;
        }

        using IHost seed = Seed.Create(Kit(PeerRole.Seed, "seed-1", "data.source = declared\n"));
        List<IHost> hospitals = [];
        foreach ((int i, string name) in Hospitals.Index())
        {
            string kit = Kit(PeerRole.Node, name, "data { source = csv, csv { file = patients.csv, label = outcome } }\n");
            File.WriteAllLines(Path.Combine(kit, "patients.csv"), Patients(rows: 200 + (100 * i), seed: i).Prepend("age,pressure,outcome"));
            hospitals.Add(Hospital.Create(kit));
        }

        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(
            [.. hospitals.Append(seed).Select(member => member.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping)]);
        try
        {
            await TrainAndSurveyAsync(seed, hospitals, stopping.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // Ctrl-C was pressed, or a member stopped and has logged the reason.
        }

        await Task.WhenAll(hospitals.Select(hospital => hospital.StopAsync()));
        await seed.StopAsync();
        hospitals.ForEach(hospital => hospital.Dispose());
        Directory.Delete(directory, recursive: true);
    }

    /// <summary>Starts the hospitals once the seed node's actors exist, then waits for all replies and some rounds.</summary>
    private static async Task TrainAndSurveyAsync(IHost seed, List<IHost> hospitals, CancellationToken stopping)
    {
        await seed.StartAsync(stopping);
        IActorRef survey = await seed.Services.GetRequiredService<IRequiredActor<Survey>>().GetAsync(stopping);
        IActorRef progress = await seed.Services.GetRequiredService<IRequiredActor<Progress>>().GetAsync(stopping);
        await Task.WhenAll(hospitals.Select(hospital => hospital.StartAsync(stopping)));
        while (await survey.Ask<int>(new Survey.CountAnswers(), stopping) < hospitals.Count
            || await progress.Ask<int>(new Progress.CountRounds(), stopping) < RoundsMin)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), stopping);
        }
    }

    private static IEnumerable<string> Patients(int rows, int seed)
    {
        var random = new Random(seed);
        for (int i = 0; i < rows; i++)
        {
            int age = random.Next(30, 90), pressure = random.Next(100, 160);
            yield return $"{age},{pressure},{(age + pressure + random.Next(30) > 210 ? "ill" : "well")}";
        }
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
