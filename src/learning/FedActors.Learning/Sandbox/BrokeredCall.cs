using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>A system call that waits for the node's answer; see seccomp_unotify(2).</summary>
internal sealed unsafe class BrokeredCall(SafeFileHandle listener, long[] notice)
{
    /// <summary>The result that lets the kernel perform the call, under Landlock's rules.</summary>
    public const long Proceed = long.MinValue;

    /// <summary>The result of a call that already has its answer.</summary>
    public const long Answered = long.MaxValue;

    private const long ReceiveRequest = 0xc0502100, SendRequest = 0xc0182101, AddFileRequest = 0x40182103;

    public int Thread => (int)notice[1];

    public string Name => SystemCalls.Names[(int)notice[2]];

    public long this[int argument] => notice[4 + argument];

    /// <summary>Returns null if the caller no longer waits.</summary>
    public static BrokeredCall? Receive(SafeFileHandle listener)
    {
        var notice = new long[10];
        fixed (long* into = notice)
        {
            return Linux.Call("ioctl", listener.Number(), ReceiveRequest, (long)into) < 0 ? null : new(listener, notice);
        }
    }

    /// <summary>Copies a path from the caller's memory. Returns an empty string if it is unreadable.</summary>
    public string PathAt(long address, int lengthMax = 4096)
    {
        byte* text = stackalloc byte[lengthMax + 1];
        using SafeFileHandle? memory = Linux.Open($"/proc/{Thread}/mem", flags: 0);
        text[memory is null ? 0 : Math.Max(0, Linux.Call("pread64", memory.Number(), (long)text, lengthMax, address))] = 0;
        return Marshal.PtrToStringUTF8((nint)text)!;
    }

    /// <summary>Gives the caller a new descriptor as the call's result.</summary>
    public long Return(SafeFileHandle file, int flags)
    {
        // Linux 5.13 cannot add the descriptor and answer in one step.
        const int AndAnswer = 2;
        long result = AddFile(file, AndAnswer, 0, flags);
        return result >= 0 ? Answered : result == -Linux.Invalid ? AddFile(file, 0, 0, flags) : result;
    }

    /// <summary>Replaces one of the caller's descriptors.</summary>
    public long Replace(int number, SafeFileHandle file, int flags) => Math.Min(0, AddFile(file, mode: 1, number, flags));

    public void Answer(long result)
    {
        if (result != Answered)
        {
            long errorAndFlags = result == Proceed ? 1L << 32 : (uint)Math.Min(0, result);
            long* answer = stackalloc long[] { notice[0], Math.Max(0, result), errorAndFlags };
            Linux.Call("ioctl", listener.Number(), SendRequest, (long)answer);
        }
    }

    private long AddFile(SafeFileHandle file, int mode, int number, int flags)
    {
        int* request = stackalloc int[] { 0, 0, mode, file.Number(), number, flags & Linux.CloseOnExec };
        *(long*)request = notice[0];
        return Linux.Call("ioctl", listener.Number(), AddFileRequest, (long)request);
    }
}
