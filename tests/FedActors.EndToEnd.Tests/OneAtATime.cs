// Each test starts up to ten processes, and the machine may have only two cores.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
