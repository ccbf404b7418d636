using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>A trainer and every process that it starts. In the built-in sandbox, no process can leave the group.</summary>
internal sealed unsafe class ProcessGroup : IDisposable
{
    private readonly int _leader;

    // Linux kills the group when either end of this pipe closes. That also works if the node itself is killed, and it cannot
    // hit another process that has since received the same id.
    private readonly SafeFileHandle[] _pipe;

    public ProcessGroup(int leader)
    {
        const int SetSignal = 10, KillSignal = 9, Asynchronous = 0x2000;
        int* ends = stackalloc int[2];
        Linux.Require("pipe2", (long)ends, Linux.CloseOnExec);
        (_leader, _pipe) = (leader, [Linux.Own(ends[0]), Linux.Own(ends[1])]);
        foreach (SafeFileHandle end in _pipe)
        {
            // A leader that has already exited is reported with its output.
            long owned = Linux.Call("fcntl", end.Number(), Linux.SetOwner, -leader);
            Linux.Check(owned == -Linux.NoProcess ? 0 : owned, "fcntl");
            Linux.Require("fcntl", end.Number(), SetSignal, KillSignal);
            Linux.Require("fcntl", end.Number(), Linux.SetFlags, Asynchronous);
        }
    }

    /// <summary>Returns 0 for the group or one of its processes or threads, and otherwise a negative error number.</summary>
    public long Check(int id) => (id > 0 ? Linux.Call("getpgid", id) : -(long)id) is var group && group == _leader ? 0
        : group == -Linux.NoProcess ? group : -Linux.NotPermitted;

    public int[] Members() =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out int id) ? id : 0)
            .Where(id => id == _leader || Check(id) == 0),
    ];

    /// <summary>Sends SIGTERM. The leader must still be running, because its id could otherwise have been reused.</summary>
    public bool AskToEnd()
    {
        const int EndSignal = 15;
        return Linux.Call("kill", -_leader, EndSignal) == 0 || Linux.Call("kill", _leader, EndSignal) == 0;
    }

    public void Kill() => Array.ForEach(_pipe, end => end.Dispose());

    /// <summary>Reaps the orphans that a node inherits if it is a container's first process. The leader must be reaped.</summary>
    public void Reap()
    {
        const int NoWait = 1;
        SpinWait.SpinUntil(() => Linux.Call("wait4", -_leader, 0, NoWait) < 0, TimeSpan.FromSeconds(2));
    }

    /// <summary>Kills all processes, and waits until they can no longer write files.</summary>
    public void Dispose()
    {
        Kill();
        SpinWait.SpinUntil(() => !Members().Any(GroupUsage.IsRunning), TimeSpan.FromSeconds(5));
    }
}
