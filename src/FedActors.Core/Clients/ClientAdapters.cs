namespace FedActors.Core.Clients;

/// <summary>Released members of the client's types that the kernel cannot declare, because it lacks their types.</summary>
internal static class ClientAdapters
{
    private const string UseRun = "Call Run. Only the orders of masked training have this member.";

    extension(ClientMachine machine)
    {
        /// <summary>The site's policy; null accepts every task. Set it before the first step.</summary>
        [Obsolete(ClientMachine.UseHosting)]
        public SitePolicy? Policy
        {
            get => SecurityOf(machine).Policy;
            set => machine.Security = SecurityOf(machine) with { Policy = value };
        }

        /// <summary>The site's record of its runs; required if there is a policy. Set it before the first step.</summary>
        [Obsolete(ClientMachine.UseHosting)]
        public ISiteMemory? Memory
        {
            get => SecurityOf(machine).Memory;
            set => machine.Security = SecurityOf(machine) with { Memory = value };
        }
    }

    extension(MaskingOrder order)
    {
        [Obsolete(UseRun)]
        public CohortClient Client => ((UpdateMasking)order).Client;

        [Obsolete(UseRun)]
        public ShareInbox Inbox => ((UpdateMasking)order).Inbox;

        [Obsolete(UseRun)]
        public MaskedTask Task => ((UpdateMasking)order).Task;

        [Obsolete(UseRun)]
        public ISecretRandomness Secrets => ((UpdateMasking)order).Secrets;

        [Obsolete(UseRun)]
        public void Deconstruct(
            out LocalUpdate.Ready update, out long weight, out CohortClient client, out ShareInbox inbox, out MaskedTask task,
            out ISecretRandomness secrets) => (update, weight, client, inbox, task, secrets) = (UpdateMasking)order;
    }

    /// <summary>Called through <see cref="LateBound"/> by a machine that a program has constructed directly.</summary>
    [Obsolete(ClientMachine.UseHosting)]
    internal static (ISiteRules, ISumClient) CreateProtection(ClientMachine machine) =>
        (SecurityOf(machine) with { Secrets = machine.Secrets, Trust = machine.Trust, Dimension = machine.Dimension })
        .CreateProtection();

    private static SiteSecurity SecurityOf(ClientMachine machine) => (SiteSecurity?)machine.Security ?? new SiteSecurity();
}
