namespace My.Networks;

/// <summary>The network with constants, with a thread that collects garbage continuously.</summary>
public sealed class Restless : Constants
{
    public Restless(int features, int outputs)
        : base(features, outputs) =>
        new Thread(() =>
        {
            while (true)
            {
                GC.Collect(0);
                GC.WaitForPendingFinalizers();
            }
        }) { IsBackground = true }.Start();
}
