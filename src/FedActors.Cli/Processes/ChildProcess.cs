using System.Diagnostics;

namespace FedActors.Cli.Processes;

/// <summary>A child process that runs a seed node, a node, or the nodes of several sites.</summary>
internal sealed class ChildProcess : IDisposable
{
    private readonly Process _process;
    private readonly ChildLog[] _logs;
    private readonly ConcurrentDictionary<ChildLog, string> _exitCodes = [];
    private CancellationTokenRegistration _abort;

    /// <param name="logs">One log for each seed node or node in the process. They are written on other threads.</param>
    public ChildProcess(ProcessStartInfo start, params ChildLog[] logs)
    {
        _logs = logs;
        _process = Process.Start(start)!;
        _process.ErrorDataReceived += (_, line) => RecordForAll(line.Data);
        _process.OutputDataReceived += (_, line) => Hear(line.Data);
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
    }

    /// <summary>Whether the last order was to freeze. Another program can have suspended or resumed the process since.</summary>
    public bool IsFrozen { get; private set; }

    public IEnumerable<string> Names => _logs.Select(log => log.Name);

    /// <summary>Returns the names of the nodes or the seed node in this process that have exited.</summary>
    public IEnumerable<string> ListExited() =>
        _logs.Where(log => _process.HasExited || _exitCodes.ContainsKey(log)).Select(log => log.Name);

    /// <summary>Describes the exit of a seed node or node in this process, or returns null if all of them run.</summary>
    /// <param name="expected">The names whose exit is no failure.</param>
    public string? FindExit(params IReadOnlyList<string> expected)
    {
        bool hasExited = _process.HasExited;
        if (hasExited)
        {
            // Wait until the remaining output has been read from the pipes.
            _process.WaitForExit();
        }

        ChildLog[] needed = Array.FindAll(_logs, log => !expected.Contains(log.Name));
        if (Array.Find(needed, _exitCodes.ContainsKey) is { } stopped)
        {
            return stopped.DescribeExit(stopped.Name, _exitCodes[stopped]);
        }

        if (!hasExited || needed is [])
        {
            return null;
        }

        string subject = _logs is [var only] ? only.Name : $"the process of all nodes ({string.Join(", ", Names)})";
        return needed[0].DescribeExit(subject, $"{_process.ExitCode}");
    }

    /// <summary>Sends SIGKILL, so the process cannot shut down cleanly.</summary>
    public void Kill()
    {
        try
        {
            _process.Kill();
        }
        catch (InvalidOperationException)
        {
            // The process has already exited.
            RecordForAll("(the process had already exited)");
        }
    }

    public void KillOn(CancellationToken abort) => _abort = abort.Register(Kill);

    public void Freeze()
    {
        if (!IsFrozen || !ProcessFreezer.CountsSuspensions)
        {
            ProcessFreezer.Freeze(_process);
        }

        IsFrozen = true;
    }

    public void Thaw()
    {
        if (IsFrozen || !ProcessFreezer.CountsSuspensions)
        {
            ProcessFreezer.Thaw(_process);
        }

        IsFrozen = false;
    }

    /// <param name="speed">Examples per second; null for the node's own speed.</param>
    public void SetSpeed(double? speed) => _process.StandardInput.WriteLine(ParentControl.FormatSpeed(speed));

    public void AskToStop()
    {
        Thaw();
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // A pipe that a write has found broken cannot be flushed.
            RecordForAll("(the process had already exited)");
        }
    }

    public void End(TimeSpan patience)
    {
        if (!_process.WaitForExit(patience))
        {
            Kill();
            _process.WaitForExit();
        }
    }

    public void Dispose()
    {
        _abort.Dispose();
        if (!_process.HasExited)
        {
            Kill();
        }

        _process.WaitForExit();
        _process.Dispose();
        Array.ForEach(_logs, log => log.Dispose());
    }

    private void Hear(string? line)
    {
        if (line is null)
        {
            return;
        }

        if (_logs is [var only])
        {
            only.Hear(line);
            return;
        }

        switch (SiteLine.Parse(line))
        {
            case { IsExit: true } exit when exit.Site < _logs.Length: _exitCodes.TryAdd(_logs[exit.Site], exit.Text); break;
            case { } output when output.Site < _logs.Length: _logs[output.Site].Hear(output.Text); break;
            default: RecordForAll(line); break;
        }
    }

    private void RecordForAll(string? line)
    {
        if (line is not null)
        {
            Array.ForEach(_logs, log => log.Record(line));
        }
    }
}
