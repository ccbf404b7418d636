using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Hocon;
using FedActors.Network.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting;

/// <summary>A node or seed as a part of a program: it starts and stops with its host, and logs where it does.</summary>
internal sealed class HostedMember(
    FedActorsOptions options, string file, MemberReader read, OwnActors actors, MemberStanding standing, MemberPage page, IServiceProvider services, ILoggerFactory logs, IHostApplicationLifetime host)
    : MemberService(host), IDisposable
{
    private readonly StopRequest _stop = new();
    private readonly WaitHandle[] _startedOrStopping = [host.ApplicationStarted.WaitHandle, host.ApplicationStopping.WaitHandle];

    // A trainer may be scoped, as the database context that it reads is; it lasts as long as the member.
    private readonly AsyncServiceScope _scope = services.CreateAsyncScope();

    // Why the member does not begin, where it has no terms.
    private (string Reason, HostExit Exit) _refusal;
    private MemberTerms? _terms;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        var program = services.GetService<IConfiguration>();
        string path = Path.Combine(options.Kit ?? ProgramSettings.Kit(program) ?? ".", file);
        ProgramSetting[] settings = [.. ProgramSettings.Read(program)];
        try
        {
            _terms = File.Exists(path) ? read(path, [.. settings.Select(setting => setting.Assignment), .. options.Settings], _scope.ServiceProvider) : null;
            _refusal = ($"there is no kit at {Path.GetDirectoryName(Path.GetFullPath(path))} ({file} is not found); make one with fedactors provision issue, or name its directory in FedActors:Kit.", HostExit.Refused);
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            _refusal = (settings.Aggregate(error.Message, (message, setting) => message.Replace($"--set {setting.Assignment}", setting.Key, StringComparison.Ordinal)),
                error is HoconException ? HostExit.Usage : HostExit.Refused);
        }

        (page.Terms, standing.Contact) = (_terms, _terms?.Contact);
        actors.Failed = error => _stop.Ask($"the program's actors do not start: {error.Message}", HostExit.Failed);
        return base.StartAsync(cancellationToken);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    protected override void AskToStop() => _stop.Ask("the program stops", HostExit.Done);

    protected override void Run()
    {
        var log = new ProgramLog(logs);
        HostExit exit = _terms is null ? Refuse(log) : TakePart(_terms, log);

        // A run that has ended, a refusal or a failure: as a process of its own it would end, too.
        Environment.ExitCode = exit == HostExit.Done ? Environment.ExitCode : (int)exit;

        // A web server that is stopped while it starts throws, which aborts the program.
        WaitHandle.WaitAny(_startedOrStopping);
    }

    private HostExit Refuse(ProgramLog log)
    {
        End(log, _refusal.Reason, null);
        return _refusal.Exit;
    }

    private HostExit TakePart(MemberTerms terms, ProgramLog log)
    {
        try
        {
            using var lines = new HostLog(entry =>
            {
                standing.Hear(entry.Name, entry.Text, entry.Fields);
                log.Write(entry);
            });
            HostExit exit = terms.Run(lines, _stop, actors.Any ? actors : null);
            standing.End(_stop.IsRequested ? _stop.Wait().Reason : "the member has ended");
            return exit;
        }
        catch (Exception error)
        {
            // The message about a damaged kit or table names the fix, and a stack would bury it.
            End(log, error.Message, error is MalformedInputException ? null : error);
            return HostExit.Failed;
        }
    }

    private void End(ProgramLog log, string reason, Exception? error)
    {
        log.Other.LogCritical(error, "The member has ended: {Reason}", reason);
        standing.End(reason);
    }
}
