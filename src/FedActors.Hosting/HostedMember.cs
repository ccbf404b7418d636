using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Network.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting;

/// <summary>A node or seed node hosted in a program. It starts and stops with the host and uses the host's logging.</summary>
internal sealed class HostedMember(
    FedActorsOptions options, string file, MemberReader read, OwnActors actors, MemberStanding standing, MemberPage page, IServiceProvider services, ILoggerFactory logs, IHostApplicationLifetime host)
    : MemberService(host), IDisposable
{
    private readonly StopRequest _stop = new();
    private readonly (CancellationToken Started, CancellationToken Stopping) _host =
        (host.ApplicationStarted, host.ApplicationStopping);

    // A trainer may be a scoped service, for example to use a database context. The scope lasts as long as the member.
    private readonly AsyncServiceScope _scope = services.CreateAsyncScope();

    // The reason why the member cannot start, if <see cref="_terms"/> is null.
    private (string Reason, HostExit Exit) _refusal;
    private MemberTerms? _terms;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        var program = services.GetService<IConfiguration>();
        string path = Path.Combine(options.Kit ?? ProgramSettings.Kit(program) ?? ".", file);
        ProgramSetting[] settings = [.. ProgramSettings.Read(program)];
        try
        {
            string[] assignments = [.. settings.Select(setting => setting.Assignment), .. options.Settings];
            _terms = File.Exists(path) ? read(path, assignments, _scope.ServiceProvider, options) : null;
            _refusal = ($"no kit was found at {Path.GetDirectoryName(Path.GetFullPath(path))} ({file} is missing); create one "
                + "with fedactors provision issue, or set FedActors:Kit to its directory.", HostExit.Refused);
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            _refusal = (settings.Aggregate(error.Message, (message, setting) => message.Replace($"--set {setting.Assignment}", setting.Key, StringComparison.Ordinal)),
                error is HoconException ? HostExit.Usage : HostExit.Refused);
        }

        (page.Terms, standing.Contact) = (_terms, _terms?.Contact);
        actors.Failed = error => _stop.Ask($"the program's actors failed to start: {error.Message}", HostExit.Failed);
        return base.StartAsync(cancellationToken);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    protected override void AskToStop() => _stop.Ask("the program is stopping", HostExit.Done);

    protected override async Task RunAsync()
    {
        var log = new ProgramLog(logs);
        HostExit exit = _terms is null ? Refuse(log) : await TakePartAsync(_terms, log);
        if (options.KeepsHostRunning && _terms is not null && exit != HostExit.Done)
        {
            StopsHost = false;
            return;
        }

        // Use the exit code that a standalone process would have.
        Environment.ExitCode = exit == HostExit.Done ? Environment.ExitCode : (int)exit;

        // Wait until the host has started, because stopping a web server during startup throws an exception that aborts the
        // program.
        await _host.Started.WhenCancelled(_host.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private HostExit Refuse(ProgramLog log)
    {
        End(log, _refusal.Reason, null);
        return _refusal.Exit;
    }

    private async Task<HostExit> TakePartAsync(MemberTerms terms, ProgramLog log)
    {
        try
        {
            using var lines = new HostLog(entry =>
            {
                standing.Hear(entry.Name, entry.Text, entry.Fields);
                log.Write(entry);
            });
            HostExit exit = await terms.Run(lines, _stop, actors.Any ? actors : null);
            standing.End(_stop.IsRequested ? (await _stop.Requested).Reason : "the FedActors service has ended");
            return exit;
        }
        catch (Exception error)
        {
            // Omit the stack trace for a damaged kit or table: the message includes the fix, and the trace would obscure it.
            End(log, error.Message, error is MalformedInputException ? null : error);
            return HostExit.Failed;
        }
    }

    private void End(ProgramLog log, string reason, Exception? error)
    {
        log.Other.LogCritical(error, "The FedActors service has ended: {Reason}", reason);
        standing.End(reason);
    }
}
