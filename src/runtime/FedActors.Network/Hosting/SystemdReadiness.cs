using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;

namespace FedActors.Network.Hosting;

/// <summary>
/// Reports a process's state to the socket in <c>NOTIFY_SOCKET</c>, if there is one (sd_notify). .NET's own host lifetime would
/// report readiness before the work has started, and only to a parent process that is named systemd. Thread-safe.
/// </summary>
/// <param name="warn">Called if the socket cannot be reached. The process continues, because it works without the report.</param>
internal sealed class SystemdReadiness(Action<string> warn)
{
    private readonly SystemdNotifier _notifier = new();
    private readonly Lock _lock = new();
    private bool _isReady, _isStopping;

    /// <summary>Sends <c>READY=1</c> once, unless the process is already stopping.</summary>
    public void Ready()
    {
        lock (_lock)
        {
            if (!_isReady && !_isStopping)
            {
                _isReady = Send(ServiceState.Ready);
            }
        }
    }

    /// <summary>Sends <c>STOPPING=1</c> once, if the process was ready.</summary>
    public void Stopping()
    {
        lock (_lock)
        {
            if (_isReady && !_isStopping)
            {
                Send(ServiceState.Stopping);
            }

            _isStopping = true;
        }
    }

    private bool Send(ServiceState state)
    {
        try
        {
            _notifier.Notify(state);
            return true;
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            warn($"{state} could not be sent to the service manager: {error.Message.TrimEnd('.')}. Correct or unset the "
                + "environment variable NOTIFY_SOCKET.");
            return false;
        }
    }
}
