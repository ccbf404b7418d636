using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using Contracts;
using FedActors.Core.Leadership;
using FedActors.Storage.Failures;
using FedActors.Storage.Opening;

namespace FedActors.Storage.Tests;

/// <summary>
/// Runs this test program as a child process that acts as a leader and commits rounds until it is killed. It prints each
/// confirmed round.
/// </summary>
internal sealed class CommittingChild : IDisposable
{
    private const string AddressVariable = "FEDACTORS_TEST_STORE", SeedVariable = "FEDACTORS_TEST_SEED", CacheVariable = "FEDACTORS_TEST_CACHE";

    private readonly Process _process;

    // The parent owns the child's cache directory, because a killed process cannot clean up.
    private readonly TemporaryDirectory _cache = new();

    public CommittingChild(string address, SeedIncarnation seed)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardOutput = true, RedirectStandardError = true };
        if (Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet")
        {
            start.ArgumentList.Add(typeof(CommittingChild).Assembly.Location);
        }

        (start.Environment[AddressVariable], start.Environment[SeedVariable], start.Environment[CacheVariable]) = (address, seed.ToString(), _cache.Path);
        _process = Process.Start(start)!;
    }

    /// <summary>Waits for the given number of commits and then kills the child while it is committing.</summary>
    /// <returns>The last round whose commit was confirmed to the child.</returns>
    public int KillAfter(int rounds)
    {
        string? said = null;
        for (int i = 0; i < rounds; i++)
        {
            said = _process.StandardOutput.ReadLine() ?? throw new InvalidOperationException($"It ended by itself: {_process.StandardError.ReadToEnd()}");
        }

        _process.Kill();

        // Include the output that has not been read yet, but ignore an incomplete last line.
        string rest = said + '\n' + _process.StandardOutput.ReadToEnd();
        _process.WaitForExit();
        return int.Parse(rest[..rest.LastIndexOf('\n')].Split('\n')[^1], CultureInfo.InvariantCulture);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _cache.Dispose();
    }

    // Runs before the test runner. A child process never returns from here.
    [ModuleInitializer]
    internal static void RunAsChild()
    {
        if (Environment.GetEnvironmentVariable(AddressVariable) is not { } address)
        {
            return;
        }

        using FederationStore store = OpenInTheEnd(address);
        var run = new TrainedRun(store, SeedIncarnation.Parse(Environment.GetEnvironmentVariable(SeedVariable)!));
        while (run.Commit())
        {
            Console.WriteLine(run.Last!.Round.Value.ToString(CultureInfo.InvariantCulture));
        }

        Environment.Exit(1);
    }

    /// <summary>Opens the store with retries, because the first attempts may time out on a very busy machine.</summary>
    private static FederationStore OpenInTheEnd(string address)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return StoreFactory.Open(
                    StoreAddress.Parse(address), new StoreOptions { CacheDirectory = Environment.GetEnvironmentVariable(CacheVariable) });
            }
            catch (StoreException error) when (attempt < 10)
            {
                Console.Error.WriteLine(error.Message);
            }
        }
    }
}
