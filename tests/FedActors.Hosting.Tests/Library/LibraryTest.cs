using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Shared;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Gives a test a temporary folder, a log and the command line.</summary>
public abstract class LibraryTest : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fedactors-test-");

    protected static Job Mortality { get; } = Job.Classify(nameof(Patient.Outcome)) with { Rounds = 6 };

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    protected MemoryLog Log { get; } = new();

    public void Dispose()
    {
        _folder.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    protected string PathOf(string name) => Path.Combine(_folder.FullName, name);

    protected IFederation Create(bool isSimulated, params Site[] sites) =>
        isSimulated ? new SimulatedFederation(sites) { Logger = Log } : new LocalFederation(sites) { Logger = Log };

    protected Task<RunResult> RunAsync(Job job, params Site[] sites) =>
        Create(isSimulated: false, sites is [] ? Patient.DrawSites() : sites).RunAsync(job, Cancellation);

    protected Task<RunResult> SimulateAsync(Job job, params Site[] sites) =>
        Create(isSimulated: true, sites is [] ? Patient.DrawSites() : sites).RunAsync(job, Cancellation);

    protected string RunCommand(params string[] arguments) => RunCommandWithErrors(arguments).Output;

    protected (string Output, string Errors) RunCommandWithErrors(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), .. arguments]);
        start.WorkingDirectory = _folder.FullName;
        using var command = new WatchedProcess(start);
        Assert.True(command.AwaitExit() == 0, command.Errors);
        return (command.Output, command.Errors);
    }

    protected sealed class MemoryLog : ILogger, ILoggerProvider
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public IEnumerable<string> Warnings => Lines.Where(line => !line.StartsWith("Information", StringComparison.Ordinal));

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue($"{logLevel}: {formatter(state, exception)}");

        public async Task WaitForAsync(string text, int times = 1)
        {
            using var patience = new CancellationTokenSource(WatchedProcess.Patience);
            while (Lines.Count(line => line.Contains(text, StringComparison.Ordinal)) < times)
            {
                Assert.False(patience.IsCancellationRequested, $"nothing has logged '{text}':\n{string.Join('\n', Lines)}");
                await Task.Delay(10, Cancellation);
            }
        }

        public void Dispose()
        {
        }
    }
}
